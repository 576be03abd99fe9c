package io.rollcall.client;

/**
 * Thrown when a certificate, key or token file cannot be used. The message names the file and what was expected, but
 * never includes the file's content.
 */
public final class CredentialsException extends RuntimeException {

    private static final long serialVersionUID = 1;

    CredentialsException(String message) {
        super(message);
    }

    CredentialsException(String message, Throwable cause) {
        super(message, cause);
    }
}
