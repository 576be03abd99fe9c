package io.rollcall.server.admin.auth.oidc;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the OIDC provider refuses a sign-in or its response cannot be trusted. The message is meant for the log,
 * not for the user.
 */
public final class OidcSignInException extends Exception {

    private static final Pattern ERROR_CODE = Pattern.compile("[a-z_]{1,40}");

    OidcSignInException(String message) {
        super(message);
    }

    OidcSignInException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Creates the exception for an OAuth error response. Anyone can put arbitrary text into the {@code error} parameter
     * of a callback URL. The exception's message therefore includes the error code only if it looks like a standard
     * code, such as {@code invalid_scope}.
     */
    static OidcSignInException ofError(String source, @Nullable String code) {
        boolean isWellFormed = code != null && ERROR_CODE.matcher(code).matches();
        return new OidcSignInException(source + " returned " + (isWellFormed ? "the error " + code : "an error"));
    }
}
