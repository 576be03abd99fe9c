package io.rollcall.adminui.accounts;

import io.rollcall.adminui.viewer.Access;

/**
 * A console user who signs in with a password. This record is stored as JSON, so renaming a component changes the
 * stored format.
 *
 * @param password the password hash, which is either Argon2id or the hash of a {@link OneTimePassword}
 * @param version a random value that is regenerated whenever the account is modified or recreated. A session is valid
 *     only while the account has the version that it had at sign-in.
 */
public record Account(String name, Access access, String password, String version) {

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
