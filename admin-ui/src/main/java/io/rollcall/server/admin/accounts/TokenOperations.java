package io.rollcall.server.admin.accounts;

import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.page.AuditedActions;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Validates, audits and applies changes to API tokens, for the pages and the API. The routes must first call
 * {@link AuditedActions#requireAccountManager}.
 */
public record TokenOperations(ApiTokens tokens, AuditedActions actions) {

    public static final int DEFAULT_DAYS = 90;
    public static final int MAX_DAYS = 366;

    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,63}");

    /** @throws IllegalArgumentException if the name or the lifetime is invalid; the message is meant for the user */
    public IssuedSecret create(Context ctx, String name, RoleBindings access, int days) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("A token name must have 1 to 64 characters (letters, digits and . _ -)"
                    + " and start with a letter or digit.");
        }
        if (tokens.isTaken(name)) {
            throw new IllegalArgumentException("A token named " + name + " already exists.");
        }
        if (days < 1 || days > MAX_DAYS) {
            throw new IllegalArgumentException("The token lifetime must be 1 to " + MAX_DAYS + " days.");
        }
        UserAction action =
                AccountChange.CREATE_API_TOKEN.action(name + ": " + access.describe() + " for " + days + " days");
        return new IssuedSecret(
                name,
                actions.execute(
                        ctx, action, () -> tokens.create(name, access, Duration.ofDays(days), Viewer.actor(ctx))));
    }

    /** Removes the token that has this name and passes the filter. Responds with 404 if there is none. */
    public void remove(Context ctx, String name, Predicate<ApiToken> filter) {
        ApiToken token = tokens.named(name).stream()
                .filter(filter)
                .findFirst()
                .orElseThrow(() -> new NotFoundResponse("This API token has already been removed."));
        actions.execute(ctx, AccountChange.REMOVE_API_TOKEN.action(name), () -> {
            tokens.remove(token, Viewer.actor(ctx));
            return name;
        });
    }
}
