package io.rollcall.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a certificate, key or token file cannot be used. The message names the file and what was expected, but
 * never includes the file's content.
 */
public sealed class CredentialsException extends RuntimeException permits EnrollmentException {

    private static final long serialVersionUID = 1;

    /** Creates an exception without a cause. */
    public CredentialsException(String message) {
        super(message);
    }

    /** Creates an exception for a failure to read or parse a file. */
    public CredentialsException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
