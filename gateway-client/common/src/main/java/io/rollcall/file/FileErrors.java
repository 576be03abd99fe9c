package io.rollcall.file;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Map;

/** Describes I/O errors in the operating system's words. For the most common ones, the JDK reports only a class. */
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

    /** Returns the file, if it is known, and the cause of the failure. */
    public static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        if (failure instanceof UncheckedIOException && cause != null) {
            return describe(cause);
        }
        return failure instanceof FileSystemException e ? e.getFile() + ": " + reason(e) : reason(failure);
    }
}
