package io.rollcall.adminui.oidc;

import io.rollcall.adminui.accounts.Secrets;
import java.security.SecureRandom;
import java.util.Optional;

/**
 * The state of an OIDC sign-in that is in progress. The state is kept in a browser cookie instead of on the server. As
 * a result, only the browser that started the sign-in can complete it, and the sign-in survives a gateway restart.
 *
 * @param state the value that the provider echoes in its response, to prevent CSRF (RFC 6749 §10.12)
 * @param nonce the value that the provider echoes in the ID token
 * @param verifier the PKCE code verifier, which proves that this console requested the code (RFC 7636)
 * @param next the page to open after sign-in
 */
public record SignInAttempt(String state, String nonce, String verifier, String next) {

    public static SignInAttempt begin(SecureRandom random, String next) {
        return new SignInAttempt(Secrets.generate(random), Secrets.generate(random), Secrets.generate(random), next);
    }

    /**
     * Encodes the attempt as a dot-separated cookie value. The state, nonce and verifier are base64url strings, so they
     * never contain a dot.
     */
    public String cookie() {
        return state + "." + nonce + "." + verifier + "." + next;
    }

    public static Optional<SignInAttempt> parse(String cookie) {
        String[] parts = cookie.split("\\.", 4);
        return parts.length == 4
                ? Optional.of(new SignInAttempt(parts[0], parts[1], parts[2], parts[3]))
                : Optional.empty();
    }

    /** Omits the state, nonce and verifier, so that they cannot end up in a log. */
    @Override
    public String toString() {
        return "SignInAttempt[" + next + "]";
    }
}
