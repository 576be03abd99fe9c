package io.rollcall.server.admin.accounts;

import static com.google.common.base.Preconditions.checkArgument;

import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Validates, audits and applies changes to API tokens, for the pages and the API. The routes must first call
 * {@link AuditedActions#requireAccountManager}.
 */
public record TokenOperations(ApiTokens tokens, AuditedActions actions) {

    public static final Duration DEFAULT_LIFETIME = Duration.ofDays(90);
    public static final Duration MIN_LIFETIME = Duration.ofDays(1);
    public static final Duration MAX_LIFETIME = Duration.ofDays(366);

    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,63}");

    /** @throws IllegalArgumentException if the name or the lifetime is invalid; the message is meant for the user */
    public IssuedSecret create(Context ctx, String name, RoleBindings access, Duration lifetime) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("A token name must have 1 to 64 characters (letters, digits and . _ -)"
                    + " and start with a letter or digit.");
        }
        checkArgument(!tokens.isTaken(name), "A token named %s already exists.", name);
        checkArgument(
                lifetime.compareTo(MIN_LIFETIME) >= 0 && lifetime.compareTo(MAX_LIFETIME) <= 0,
                "The token lifetime must be 1d to 366d.");
        UserAction action = AccountChange.CREATE_API_TOKEN.action(
                name + ": " + access.describe() + " for " + Durations.format(lifetime));
        return new IssuedSecret(
                name, actions.execute(ctx, action, () -> tokens.create(name, access, lifetime, Viewer.actor(ctx))));
    }

    /** Revokes the token that has this name and passes the filter. Responds with 404 if there is none. */
    public void revoke(Context ctx, String name, Predicate<ApiToken> filter) {
        ApiToken token = tokens.named(name).stream()
                .filter(filter)
                .findFirst()
                .orElseThrow(
                        () -> new NotFoundResponse("No API token has this name. It may already have been revoked."));
        actions.execute(ctx, AccountChange.REVOKE_API_TOKEN.action(name), () -> {
            tokens.remove(token, Viewer.actor(ctx));
            return name;
        });
    }
}
