package io.rollcall.devcerts;

import java.nio.file.Path;

/** Thrown when a file cannot be read, written or parsed. The message is suitable for display to the user. */
public final class DevCertsException extends RuntimeException {
    DevCertsException(String message) {
        super(message);
    }

    DevCertsException(String message, Throwable cause) {
        super(message, cause);
    }

    static DevCertsException damaged(Path file, Exception cause) {
        return new DevCertsException(
                file + " is damaged (" + cause.getMessage() + "); delete the file and run the command again", cause);
    }
}
