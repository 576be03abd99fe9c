package io.rollcall.server.base.system;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * Parses paths from the command line or the configuration file, and explains encoding errors. The JVM encodes file
 * names according to the locale in which it was started. With {@code LC_ALL=C}, which is common for services, the JVM
 * supports only ASCII file names.
 */
public final class UserPath {
    /** Part of the JDK's error message for a path that cannot be encoded. */
    private static final String UNMAPPABLE = "unmappable characters";

    private UserPath() {}

    /**
     * Parses a path, relative to the working directory unless it is absolute.
     *
     * @throws IllegalArgumentException if this process cannot encode the path; the message gives a remedy but does not
     *     quote the path
     */
    public static Path of(String text) {
        Path path = parse(text);
        if (!path.isAbsolute() && !isEncodable(System.getProperty("user.dir", ""))) {
            throw new IllegalArgumentException(
                    encodingError("the path is relative, and the working directory's name has characters"));
        }
        return path;
    }

    /** Parses a path and resolves it against the given directory. */
    public static Path in(Path directory, String text) {
        return directory.resolve(parse(text));
    }

    private static Path parse(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(
                    e.getReason().contains(UNMAPPABLE)
                            ? encodingError("the path has characters")
                            : "expected a path: " + e.getReason(),
                    e);
        }
    }

    private static boolean isEncodable(String directory) {
        try {
            return Files.isDirectory(Path.of(directory));
        } catch (InvalidPathException _) {
            return false;
        }
    }

    private static String encodingError(String subject) {
        return subject + " that cannot be represented in the file name encoding "
                + System.getProperty("sun.jnu.encoding") + " of the current locale; set LC_ALL=C.UTF-8";
    }
}
