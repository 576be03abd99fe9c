package io.rollcall.server.base.threads;

import io.rollcall.file.FileErrors;
import io.rollcall.text.RootCause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import org.jspecify.annotations.Nullable;

/** Describes the failure that ends a program, in one message without a stack trace. */
public final class Program {

    private Program() {}

    /**
     * Describes an exception for the operator. For an expected failure, such as an I/O or validation error, returns
     * only the message. For any other exception or error, returns its type, root cause and source location.
     */
    public static String describe(Throwable thrown) {
        @Nullable Throwable cause = thrown.getCause();
        Throwable failure = thrown instanceof UncheckedIOException && cause != null ? cause : thrown;
        String message = failure.getMessage();
        if (failure instanceof FileSystemException) {
            return FileErrors.describe(failure);
        }
        if (message != null && (failure instanceof IOException || isValidationError(failure))) {
            return message;
        }
        if (failure instanceof OutOfMemoryError) {
            return oneLine("out of memory (" + message + "); increase the heap size (-Xmx)");
        }
        return oneLine("unexpected " + RootCause.describe(failure)
                + "; this is a bug or a broken installation, please report it");
    }

    /**
     * Returns whether the exception is one of Rollcall's validation errors, whose messages are written for users.
     * Subclasses of IllegalArgumentException from the JDK or a library, such as NumberFormatException, do not count.
     * Such a subclass indicates that Rollcall failed to validate some input.
     */
    private static boolean isValidationError(Throwable thrown) {
        Class<?> type = thrown.getClass();
        return thrown instanceof IllegalArgumentException
                && (type == IllegalArgumentException.class || type.getName().startsWith("io.rollcall."));
    }

    private static String oneLine(String text) {
        return text.replaceAll("[\\r\\n]+", " | ");
    }
}
