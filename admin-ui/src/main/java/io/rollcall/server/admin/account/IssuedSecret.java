package io.rollcall.server.admin.account;

/**
 * A newly generated one-time password or API token secret, which is shown to the user only once.
 *
 * @param name the name of the account or API token that the secret belongs to
 */
public record IssuedSecret(String name, String secret) {

    /** Omits the secret, so that it cannot end up in a log. */
    @Override
    public String toString() {
        return "IssuedSecret[" + name + "]";
    }
}
