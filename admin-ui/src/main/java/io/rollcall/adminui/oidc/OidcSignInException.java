package io.rollcall.adminui.oidc;

/**
 * Thrown when the OIDC provider refuses a sign-in or its response cannot be trusted. The message is meant for the log,
 * not for the user.
 */
public final class OidcSignInException extends Exception {

    private static final long serialVersionUID = 1;

    OidcSignInException(String message) {
        super(message);
    }

    OidcSignInException(String message, Throwable cause) {
        super(message, cause);
    }
}
