package io.rollcall.server.admin.account;

import com.google.common.collect.Comparators;
import io.rollcall.server.access.cert.Lifetime;
import io.rollcall.server.admin.CallerNames;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.tenant.change.Creator;
import io.rollcall.server.tenant.change.Revocation;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An API token, which gives a program access to {@code /api/v1}. The token's secret is not stored. This record is
 * stored as JSON, so renaming a component changes the stored format.
 *
 * @param id a random value that distinguishes this token from earlier and later tokens with the same name
 * @param name a name that is unique among the owner's tokens, except that a renewed token shares it with its successor
 * @param access the token's roles. A token that belongs to an account is stored without roles, and {@link ApiTokens}
 *     fills in the account's current roles whenever it returns the token.
 * @param createdBy the user who created the token
 * @param end the time at which the token expires
 * @param isReplaced whether a new {@link ConfiguredToken} has ended this one, which does not depend on any clock
 * @param revocation null unless the token was revoked
 */
public record ApiToken(
        String id,
        String name,
        TokenOwner owner,
        RoleBindings access,
        Creator createdBy,
        Instant createdAt,
        Instant end,
        boolean isReplaced,
        @Nullable Revocation revocation) {
    static final String USER_PREFIX = "token/";

    /** Creates a valid token with a new ID. */
    ApiToken(String name, TokenOwner owner, RoleBindings access, Creator createdBy, Instant createdAt, Instant end) {
        this(UUID.randomUUID().toString(), name, owner, access, createdBy, createdAt, end, false, null);
    }

    /** Returns the name under which the token appears as a caller, for example in the audit log. */
    public String userName() {
        return owner.isGateway() ? USER_PREFIX + name : qualifiedName();
    }

    /** Returns the token's name, preceded by the name of the user or team that owns the token. */
    public String qualifiedName() {
        return owner.isGateway() ? name : CallerNames.ofToken(owner.name(), name);
    }

    /** Returns false if this is a personal token, and the caller comes from another account of its owner's name. */
    boolean hasSameOwnerAs(Creator caller) {
        return !owner.isPerson() || caller.comesFromUser(owner.name(), createdBy.userId());
    }

    ApiToken withAccess(RoleBindings other) {
        return new ApiToken(id, name, owner, other, createdBy, createdAt, end, isReplaced, revocation);
    }

    ApiToken replacedAt(Instant now) {
        return new ApiToken(id, name, owner, access, createdBy, createdAt, Comparators.min(now, end), true, revocation);
    }

    ApiToken revoked(Revocation by) {
        return new ApiToken(id, name, owner, access, createdBy, createdAt, end, isReplaced, by);
    }

    /** Returns whether the token is neither expired nor revoked. Its owner must also still exist for it to work. */
    boolean isValid(Instant now) {
        return revocation == null && !isExpired(now);
    }

    /** Returns whether the token is still valid, but {@linkplain Lifetime#isRenewalOverdue should be replaced}. */
    public boolean expiresSoon(Instant now) {
        return isValid(now) && new Lifetime(createdAt, end).isRenewalOverdue(now);
    }

    public boolean isExpired(Instant now) {
        return isReplaced || !now.isBefore(end);
    }
}
