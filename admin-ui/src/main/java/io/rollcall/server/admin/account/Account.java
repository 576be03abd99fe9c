package io.rollcall.server.admin.account;

import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.store.records.AddedField;
import io.rollcall.server.tenant.change.Creator;
import java.time.Instant;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A console user who signs in with a password. This record is stored as JSON, so renaming a component changes the
 * stored format.
 *
 * @param id a random value that a later account of the same name does not have, or null if the account dates from a
 *     storage format without IDs
 * @param password the password hash, which is either Argon2id or the hash of a {@link OneTimePassword}
 * @param version a random value that is regenerated whenever the account is modified or recreated. A session is valid
 *     only while the account has the version that it had at sign-in.
 * @param editVersion like {@code version}, but regenerated only when an administrator creates, changes or resets the
 *     account. It detects concurrent edits: an administrator's change is refused if this value has changed since the
 *     administrator read the account. That check cannot use {@code version}, because a user could then make every
 *     password reset fail by changing the password repeatedly.
 * @param passwordExpiresAt the time at which the one-time password expires. Null for a user-chosen password.
 * @param passwordLocation the path and host of the file to which a gateway wrote the one-time password. Null if the
 *     password is not in a file.
 * @param passwordBy who created the account or last reset its password, and so may be able to sign in. Null if that was
 *     done on the gateway's host.
 * @param rolesBy who last granted the roles, or null if that was done on the gateway's host
 */
public record Account(
        String name,
        @AddedField @Nullable String id,
        RoleBindings access,
        String password,
        String version,
        String editVersion,
        @Nullable Instant passwordExpiresAt,
        @Nullable String passwordLocation,
        @Nullable Creator passwordBy,
        @Nullable Creator rolesBy) {

    /**
     * Returns a copy with the given roles. The copy keeps the old {@link #version}, so a running gateway must not store
     * it: that would change the roles without ending the account's sessions.
     */
    Account withAccess(RoleBindings roles) {
        return new Account(
                name,
                id,
                roles,
                password,
                version,
                editVersion,
                passwordExpiresAt,
                passwordLocation,
                passwordBy,
                rolesBy);
    }

    Account grantedBy(@Nullable Creator password, @Nullable Creator roles) {
        return new Account(
                name,
                id,
                access,
                this.password,
                version,
                editVersion,
                passwordExpiresAt,
                passwordLocation,
                password,
                roles);
    }

    /** Returns those who gave the account its password and its roles. */
    public Stream<Creator> creators() {
        return Stream.concat(Stream.ofNullable(passwordBy), Stream.ofNullable(rolesBy));
    }

    public boolean isPasswordExpired(Instant now) {
        return passwordExpiresAt != null && !now.isBefore(passwordExpiresAt);
    }

    /** Returns whether the password must be changed at the next sign-in. */
    public boolean hasOneTimePassword() {
        return OneTimePassword.isHash(password);
    }

    /** Omits the password hash, so that it cannot end up in a log. */
    @Override
    public String toString() {
        return "Account[" + name + ", " + access.describe() + "]";
    }
}
