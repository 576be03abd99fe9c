package io.rollcall.devcerts;

/** Thrown when a file cannot be read, written or parsed. The message is suitable for display to the user. */
public final class DevCertsException extends RuntimeException {
    DevCertsException(String message) {
        super(message);
    }

    DevCertsException(String message, Throwable cause) {
        super(message, cause);
    }
}
