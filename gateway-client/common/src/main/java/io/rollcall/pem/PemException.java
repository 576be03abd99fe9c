package io.rollcall.pem;

/**
 * Thrown when a file does not have the expected content. Callers prepend the file name to the message, as in "key.pem
 * contains no private key".
 */
public final class PemException extends Exception {
    PemException(String message) {
        super(message);
    }

    PemException(String message, Exception cause) {
        super(message, cause);
    }
}
