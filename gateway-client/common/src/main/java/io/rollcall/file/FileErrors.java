package io.rollcall.file;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Map;

/**
 * Describes I/O errors with the operating system's messages, such as "Permission denied". For the most common errors,
 * the JDK's exception omits that message, and only its class shows what went wrong.
 */
public final class FileErrors {
    private static final Map<Class<?>, String> REASONS = Map.of(
            AccessDeniedException.class, "Permission denied",
            DirectoryNotEmptyException.class, "Directory not empty",
            FileAlreadyExistsException.class, "File exists",
            NoSuchFileException.class, "No such file or directory",
            NotDirectoryException.class, "Not a directory");

    private FileErrors() {}

    /** Returns the cause of the failure, for a message that already names the file. */
    public static String reason(Throwable failure) {
        String reason = failure instanceof FileSystemException e ? e.getReason() : failure.getMessage();
        Class<?> type = failure.getClass();
        return reason == null ? REASONS.getOrDefault(type, type.getSimpleName()) : reason;
    }

    /** Describes a failure as "FILE: REASON", or with only the reason if the exception names no file. */
    public static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        if (failure instanceof UncheckedIOException && cause != null) {
            return describe(cause);
        }
        return failure instanceof FileSystemException e ? e.getFile() + ": " + reason(e) : reason(failure);
    }

    /**
     * Makes the reasons of later failures reliable. Call this once, when a program starts.
     *
     * <p>JDK 25 takes a failure's reason from the thread's current errno, instead of the failed call's. Linking the
     * code that reports the first failure overwrites errno, so a read-only or full disk would be reported as a missing
     * file.
     */
    public static void warmUp() {
        try {
            FileChannel.open(Path.of("/dev/null/none")).close();
        } catch (IOException _) {
            // This failure is the purpose of the call.
        }
    }
}
