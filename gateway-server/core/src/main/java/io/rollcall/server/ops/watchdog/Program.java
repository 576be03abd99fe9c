package io.rollcall.server.ops.watchdog;

import io.rollcall.text.Printable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the body of a main method. If the body throws, prints a one-line message to standard error and exits with an
 * error code. The explicit exit is needed because an uncaught exception terminates only the main thread. The remaining
 * threads would keep the process running, and the process would keep its file locks.
 *
 * <p>The stack trace is logged at level debug.
 */
public final class Program {
    private static final Logger log = LoggerFactory.getLogger(Program.class);
    private static final int MAX_CAUSE_DEPTH = 8;
    /** EX_IOERR in sysexits.h. */
    private static final int WRITE_FAILED = 74;

    private Program() {}

    /** The body of a main method. */
    public interface Body {
        void run() throws Exception;
    }

    /**
     * Runs the body, and exits the process if the body throws or standard output cannot be written.
     *
     * @param errorPrefix the prefix of the error message
     * @param exitCode the exit code to use if the body throws
     */
    public static void run(String errorPrefix, int exitCode, Body body) {
        try {
            body.run();
        } catch (Exception | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            log.debug("the program failed", e);
            exit(errorPrefix + describe(e), exitCode);
        }
        if (System.out.checkError()) {
            exit("The operation succeeded, but its result cannot be written to standard output", WRITE_FAILED);
        }
    }

    /** Prints the message to standard error and exits the process. */
    public static void exit(String message, int exitCode) {
        System.err.println(Printable.lines(message));
        System.exit(exitCode);
    }

    /**
     * Describes an exception for the operator. For an expected failure, such as an I/O or validation error, returns
     * only the message. For any other exception or error, returns its type, root cause and source location.
     */
    public static String describe(Throwable thrown) {
        @Nullable Throwable cause = thrown.getCause();
        Throwable failure = thrown instanceof UncheckedIOException && cause != null ? cause : thrown;
        String message = failure.getMessage();
        if (failure instanceof FileSystemException) {
            // Include the exception type, because the message is often only the file name.
            return failure.getClass().getSimpleName() + ": " + message;
        }
        if (message != null && (failure instanceof IOException || isValidationError(failure))) {
            return message;
        }
        if (failure instanceof OutOfMemoryError) {
            return oneLine("out of memory (" + message + "); increase the heap size (-Xmx)");
        }
        Throwable root = rootCause(failure);
        return oneLine("unexpected " + failure
                + (root == failure ? "" : ", caused by " + root)
                + location(root)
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

    private static Throwable rootCause(Throwable thrown) {
        Throwable root = thrown;
        for (int depth = 0; depth < MAX_CAUSE_DEPTH; depth++) {
            @Nullable Throwable cause = root.getCause();
            if (cause == null) {
                break;
            }
            root = cause;
        }
        return root;
    }

    private static String location(Throwable thrown) {
        StackTraceElement[] trace = thrown.getStackTrace();
        return trace.length == 0 ? "" : " at " + trace[0];
    }

    private static String oneLine(String text) {
        return text.replaceAll("[\\r\\n]+", " | ");
    }
}
