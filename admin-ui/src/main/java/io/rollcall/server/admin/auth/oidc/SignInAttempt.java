package io.rollcall.server.admin.auth.oidc;

import io.rollcall.server.base.system.Secrets;
import java.security.SecureRandom;
import java.time.Instant;

/**
 * The state of an OIDC sign-in that is in progress. The state is kept in a browser cookie instead of on the server. As
 * a result, only the browser that started the sign-in can complete it, and the sign-in survives a gateway restart.
 *
 * @param state the value that the provider echoes in its response, to prevent CSRF (RFC 6749 §10.12)
 * @param nonce the value that the provider echoes in the ID token
 * @param verifier the PKCE code verifier, which proves that this console requested the code (RFC 7636)
 * @param browser a random ID that all concurrent attempts of one browser share
 * @param next the page to open after sign-in
 */
public record SignInAttempt(String state, String nonce, String verifier, String browser, Instant began, String next) {

    public static SignInAttempt begin(SecureRandom random, String browser, Instant now, String next) {
        return new SignInAttempt(
                Secrets.generate(random), Secrets.generate(random), Secrets.generate(random), browser, now, next);
    }

    /** Omits the random values, so that they cannot end up in a log. */
    @Override
    public String toString() {
        return "SignInAttempt[" + next + "]";
    }
}
