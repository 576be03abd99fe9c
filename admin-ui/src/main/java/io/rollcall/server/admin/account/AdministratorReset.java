package io.rollcall.server.admin.account;

import static io.rollcall.server.admin.account.FirstAdministrator.FULL_ACCESS;
import static io.rollcall.server.admin.account.FirstAdministrator.USER;

import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.ConsoleAudit;
import io.rollcall.server.admin.ConsoleAudit.RunningAction;
import io.rollcall.server.admin.ConsoleAudit.Sender;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.store.audit.FailureCause;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies a {@link ResetRequest} in the gateway. The first administrator gets the requested one-time password and full
 * access, and is created again if the account was removed. The change ends the account's sessions. Thread-safe.
 */
public final class AdministratorReset {
    private static final Logger log = LoggerFactory.getLogger(AdministratorReset.class);

    /** The user name that the audit log shows for a reset. No account can have this name. */
    private static final String REQUESTER = "(command line)";

    private static final UserAction ACTION = AccountChange.RESET_PASSWORD.action(USER + ": " + FULL_ACCESS.describe());

    private final ResetRequest request;
    private final Accounts accounts;
    private final ConsoleAudit audit;

    /**
     * The password hash in the last request that was processed. If the request's file cannot be deleted, the next poll
     * finds it again. Comparing the hash prevents a second reset.
     */
    private String lastHash = "";

    public AdministratorReset(ResetRequest request, Accounts accounts, ConsoleAudit audit) {
        this.request = request;
        this.accounts = accounts;
        this.audit = audit;
    }

    /** Applies the pending request, if there is one. Blocks while the audit log and the store are written. */
    public synchronized void poll() {
        try {
            String hash = request.hash();
            if (!hash.isEmpty() && !hash.equals(lastHash)) {
                lastHash = hash;
                Optional<String> failure = apply(hash);
                failure.ifPresentOrElse(
                        reason -> log.error("Cannot reset the password of console user {}: {}", USER, reason),
                        () -> log.warn("The password of console user {} was reset from the command line", USER));
                request.complete(hash, failure);
            }
        } catch (IOException e) {
            log.error(
                    "Cannot read or delete the request to reset the password of console user {}: {}",
                    USER,
                    e.toString());
        }
    }

    /** Returns the reason for a failure, or empty on success. */
    private Optional<String> apply(String hash) {
        if (!OneTimePassword.isHash(hash)) {
            return Optional.of("the request is damaged; run the command again");
        }
        try (RunningAction running = audit.recordAction(new Sender(REQUESTER, ""), ACTION)) {
            return store(hash, running);
        } catch (IOException e) {
            return Optional.of("the audit log cannot be written: " + e.getMessage());
        }
    }

    private Optional<String> store(String hash, RunningAction running) {
        try {
            Optional<Account> admin = accounts.find(USER);
            if (admin.isPresent()) {
                accounts.reset(admin.get(), FULL_ACCESS, hash);
            } else {
                accounts.create(USER, FULL_ACCESS, hash, null);
            }
            return Optional.empty();
        } catch (IOException e) {
            FailureCause cause = FailureCause.of(e);
            String message = cause.describeWrite() + " (" + e.getMessage() + "); run the command again";
            running.failed(cause, message);
            return Optional.of(message);
        }
    }
}
