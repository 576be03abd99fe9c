package io.rollcall.server.admin.account;

import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.RunningAction;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.store.audit.FailureCause;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.Creator;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the administrator's API token whose hash is in the gateway's configuration. Each token is imported only once
 * into a store, so a token that was revoked or has expired does not return after a restart or at another gateway.
 */
public final class ConfiguredToken {
    private static final Logger log = LoggerFactory.getLogger(ConfiguredToken.class);

    /** The longest lifetime that the console allows. */
    public static final Duration LIFETIME = Duration.ofDays(366);

    /**
     * The name that the console and the audit log show as the creator of an imported token. No account can have this
     * name.
     */
    private static final String CREATOR = "(configuration)";

    private static final int HASH_DIGITS_IN_NAME = 8;

    private ConfiguredToken() {}

    /** Returns the name under which the token with this hash is imported. */
    public static String nameOf(String fingerprint) {
        return "admin-" + fingerprint.substring(0, HASH_DIGITS_IN_NAME);
    }

    /**
     * @param fingerprint the SHA-256 hash of the token, in lowercase hexadecimal
     * @throws IOException if the audit log or the store cannot be written
     */
    public static void importOnce(String fingerprint, ApiTokens tokens, ConsoleAudit audit, Instant now)
            throws IOException {
        if (tokens.wasImported(fingerprint)) {
            return;
        }
        String name = nameOf(fingerprint);
        RoleBindings access = FirstAdministrator.FULL_ACCESS;
        UserAction action = AccountChange.CREATE_API_TOKEN.action(name + ": " + access.describe() + " for "
                + LIFETIME.toDays() + " days, replacing any earlier configured token");
        try (RunningAction running = audit.recordAction(new Sender(CREATOR, ""), action)) {
            try {
                tokens.importToken(
                        fingerprint,
                        new ApiToken(name, TokenOwner.GATEWAY, access, new Creator(CREATOR), now, now.plus(LIFETIME)));
                log.info("Imported the API token {}, which is valid for {} days", name, LIFETIME.toDays());
            } catch (IOException e) {
                running.failed(FailureCause.of(e), String.valueOf(e.getMessage()));
                if (!(e instanceof WriteConflictException) || !tokens.wasImported(fingerprint)) {
                    throw e;
                }
                log.info("Another gateway has just imported the API token {}", name);
            }
        }
    }
}
