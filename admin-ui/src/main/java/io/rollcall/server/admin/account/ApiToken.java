package io.rollcall.server.admin.account;

import io.rollcall.server.access.cert.Lifetime;
import io.rollcall.server.admin.CallerNames;
import io.rollcall.server.admin.viewer.RoleBindings;
import java.time.Instant;

/**
 * An API token, which gives a program access to {@code /api/v1}. The token's secret is not stored. This record is
 * stored as JSON, so renaming a component changes the stored format.
 *
 * @param name a name that is unique among the owner's tokens
 * @param access the token's roles. A token that belongs to an account is stored without roles, and {@link ApiTokens}
 *     fills in the account's current roles whenever it returns the token.
 * @param createdBy the user who created the token
 * @param end the time at which the token expires
 */
public record ApiToken(
        String name, TokenOwner owner, RoleBindings access, String createdBy, Instant createdAt, Instant end) {
    static final String USER_PREFIX = "token/";

    /** Returns a value that distinguishes this token from earlier and later tokens with the same name. */
    public String version() {
        return createdAt.toString();
    }

    /** Returns the name under which the token appears as a caller, for example in the audit log. */
    public String userName() {
        return owner.isGateway() ? USER_PREFIX + name : qualifiedName();
    }

    /** Returns the token's name, preceded by the name of the user or team that owns the token. */
    public String qualifiedName() {
        return owner.isGateway() ? name : CallerNames.ofToken(owner.name(), name);
    }

    ApiToken withAccess(RoleBindings other) {
        return new ApiToken(name, owner, other, createdBy, createdAt, end);
    }

    /** Returns whether the token is still valid, but {@linkplain Lifetime#isRenewalOverdue should be replaced}. */
    public boolean expiresSoon(Instant now) {
        return !isExpired(now) && new Lifetime(createdAt, end).isRenewalOverdue(now);
    }

    public boolean isExpired(Instant now) {
        return !now.isBefore(end);
    }
}
