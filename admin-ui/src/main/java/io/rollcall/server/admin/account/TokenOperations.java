package io.rollcall.server.admin.account;

import static com.google.common.base.Preconditions.checkArgument;

import io.javalin.http.Context;
import io.javalin.http.ForbiddenResponse;
import io.rollcall.admin.AccountTypes.Secret;
import io.rollcall.server.admin.AccountChange;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.viewer.Viewer;
import io.rollcall.server.admin.web.AuditedActions;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.text.Durations;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Lists, creates and renews API tokens, for the pages and the API. An invalid name or
 * lifetime causes an {@link IllegalArgumentException}, whose message is meant for the user.
 */
public record TokenOperations(ApiTokens tokens, SignIns signIns, AuditedActions actions, Clock clock) {

    public static final Duration DEFAULT_LIFETIME = Duration.ofDays(90);
    private static final Duration MIN_LIFETIME = Duration.ofDays(1);
    private static final Duration MAX_LIFETIME = Duration.ofDays(366);

    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,63}");

    /** Returns the tokens that the user may see and revoke. */
    public List<ApiTokens.Listed> list(Context ctx) {
        Viewer viewer = Viewer.of(ctx);
        return tokens.list(token -> token.owner().isManagedBy(viewer));
    }

    /** Creates a token for automation, which belongs to {@linkplain TokenOwner#ofAutomation a team or the gateway}. */
    public Secret create(Context ctx, String name, RoleBindings access, Duration lifetime)
            throws ChangeRefusedException {
        return issue(ctx, forAutomation(ctx, name, access, lifetime), access, null);
    }

    /**
     * Makes sure that the caller has a working token for automation. Returns empty if the token that the caller has is
     * not due for renewal. Otherwise, creates its successor, even if the gateway no longer knows the old token.
     *
     * @param held the SHA-256 hash of the secret that the caller has
     * @throws ChangeRefusedException if the token was revoked, or if the hash is that of another token
     */
    public Optional<Secret> renew(Context ctx, String name, RoleBindings access, Duration lifetime, String held)
            throws ChangeRefusedException {
        ApiToken token = forAutomation(ctx, name, access, lifetime);
        ApiToken old = tokens.stored(_ -> true).stream()
                .filter(listed -> listed.key().equals(held))
                .map(ApiTokens.Listed::token)
                .findFirst()
                .orElse(null);
        if (old != null && !(old.userName().equals(token.userName()) && hasOnlyLostRoles(old.access(), access))) {
            throw new ChangeRefusedException(
                    "already_exists",
                    "the token to renew is " + old.qualifiedName() + " ("
                            + old.access().describe() + "), which has another name or other roles");
        }
        return old != null
                        && old.access().equals(access)
                        && old.isValid(token.createdAt())
                        && !old.expiresSoon(token.createdAt())
                ? Optional.empty()
                : Optional.of(issue(ctx, token, access, held));
    }

    /** A token loses its role in a namespace or a team when that is deleted. A script may then create it again. */
    private static boolean hasOnlyLostRoles(RoleBindings held, RoleBindings wanted) {
        return held.everywhere() == wanted.everywhere()
                && wanted.namespaces().entrySet().containsAll(held.namespaces().entrySet())
                && wanted.teams().entrySet().containsAll(held.teams().entrySet());
    }

    private ApiToken forAutomation(Context ctx, String name, RoleBindings access, Duration lifetime) {
        TokenOwner owner = TokenOwner.ofAutomation(access);
        if (!owner.isManagedBy(Viewer.of(ctx))) {
            throw refuseTeam(ctx);
        }
        actions.requireMayGrantAccess(ctx);
        Instant now = clock.instant();
        return new ApiToken(
                name,
                owner,
                access,
                Viewer.of(ctx).administrator().creator(),
                now,
                now.plus(requireValidLifetime(lifetime)));
    }

    /**
     * Returns the 403 error for a user who tries to create a token for a team without being its administrator. The
     * error does not reveal whether the team exists.
     */
    ForbiddenResponse refuseTeam(Context ctx) {
        return actions.forbidden(ctx, "Only a team's administrators can create its tokens.");
    }

    /**
     * Creates a personal token for the signed-in user. For an OIDC user, {@code lifetime} is ignored, because the token
     * always expires a fixed time after the user signed in.
     */
    Secret createPersonal(Context ctx, String name, Duration lifetime) throws ChangeRefusedException {
        SignIns.SignIn signIn = signIns.of(ctx);
        Viewer viewer = Viewer.of(ctx);
        Instant now = clock.instant();
        Instant end = signIn.end().orElseGet(() -> now.plus(requireValidLifetime(lifetime)));
        ApiToken token = new ApiToken(
                name, signIn.owner(), signIn.access(), viewer.administrator().creator(), now, end);
        return issue(ctx, token, viewer.facade().granted(), null);
    }

    /**
     * Returns {@code lifetime} if a token can last that long, and throws {@link IllegalArgumentException} otherwise.
     */
    public static Duration requireValidLifetime(Duration lifetime) {
        checkArgument(
                lifetime.compareTo(MIN_LIFETIME) >= 0 && lifetime.compareTo(MAX_LIFETIME) <= 0,
                "The token lifetime must be 1d to 366d.");
        return lifetime;
    }

    /** @throws IllegalArgumentException if the text is not a valid lifetime; the message gives the range */
    static Duration parseLifetime(String text) {
        return Durations.parse(text, Durations.format(MIN_LIFETIME), Durations.format(MAX_LIFETIME));
    }

    /** Returns {@code name} if it is a valid token name, and throws {@link IllegalArgumentException} otherwise. */
    public static String requireValidName(String name) {
        checkArgument(
                NAME.matcher(name).matches(),
                "A token name must have 1 to 64 characters (letters, digits and . _ -) and start with a letter or digit.");
        return name;
    }

    private Secret issue(Context ctx, ApiToken token, RoleBindings audited, @Nullable String renewed)
            throws ChangeRefusedException {
        requireValidName(token.name());
        tokens.requireRoom(token, renewed);
        Duration lifetime = Duration.between(token.createdAt(), token.end()).truncatedTo(ChronoUnit.SECONDS);
        String details = token.qualifiedName() + ": " + audited.describe() + " for " + Durations.format(lifetime)
                + (renewed == null ? "" : ", as a renewal");
        List<Change> conditions = Viewer.of(ctx).administrator().conditions();
        UserAction action = action(ctx, AccountChange.CREATE_API_TOKEN, "create-own-token", details);
        return new Secret(token.name(), actions.execute(ctx, action, () -> tokens.create(token, renewed, conditions)));
    }

    /**
     * Returns the action to record in the audit log when a token is created or revoked. For an administrator of all
     * namespaces, it is recorded as an {@link AccountChange}. For any other user, it is an ordinary action.
     *
     * <p>The audit log keeps account changes in a separate hash chain of limited size. If tenants could write to that
     * chain, they could push older records out of it by creating many tokens.
     *
     * @param central the account change to record for an administrator of all namespaces
     * @param ofTenant the name of the action to record for any other user
     */
    static UserAction action(Context ctx, AccountChange central, String ofTenant, String details) {
        return Viewer.isGlobalAdministrator(ctx) ? central.action(details) : new UserAction(ofTenant, details);
    }
}
