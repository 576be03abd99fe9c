package io.rollcall.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps other users from tricking a process that runs as root into reading or overwriting a file of their choice. The
 * owner of a directory can replace anything below it with a link at any time. A path therefore counts as another user's
 * if that user owns the file, or any directory or link that leads to it.
 *
 * <p>A process that does not run as root is not restricted. Thread-safe.
 */
public final class RootGuard {
    private static final boolean IS_ROOT =
            FileSystems.getDefault().supportedFileAttributeViews().contains("unix") && hasUserIdZero();

    private RootGuard() {}

    /**
     * Returns whether the process runs as root. On Linux, the effective user ID is read from {@code /proc}. The
     * property {@code user.name} is only a fallback, because a container's user may have no name, and a JVM option can
     * override the property.
     */
    private static boolean hasUserIdZero() {
        try {
            return Files.readAllLines(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1).stream()
                    .anyMatch(line -> line.startsWith("Uid:") && line.matches("Uid:\\s+\\d+\\s+0\\s.*"));
        } catch (IOException notLinux) {
            return "root".equals(System.getProperty("user.name"));
        }
    }

    /**
     * Checks a path, which need not exist yet.
     *
     * @throws OtherUserException if this process runs as root, and the path is another user's
     */
    public static void check(Path path) {
        if (IS_ROOT) {
            new ResolvedPath(path).requireNoOtherUser();
        }
    }

    /**
     * Like {@link #check}, but also returns whether the path exists. Testing that separately would be unsafe: in a
     * directory such as {@code /tmp}, another user could create the path after it has passed the check.
     */
    public static boolean checkExists(Path path) {
        if (!IS_ROOT) {
            return Files.exists(path);
        }
        ResolvedPath resolved = new ResolvedPath(path);
        resolved.requireNoOtherUser();
        return resolved.exists();
    }

    /**
     * Opens a file for reading. Unlike {@link #check}, this method accepts a file of another user.
     *
     * @throws UnsafeLinkException if this process runs as root, and the path contains a symbolic link that another user
     *     controls and that points outside the link's own directory or to a file of root
     */
    public static InputStream open(Path file) throws IOException {
        return IS_ROOT ? new ResolvedPath(file).open() : Files.newInputStream(file);
    }
}
