package io.rollcall.file;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps other users from tricking a process that runs as root into reading or overwriting a file of their choice. The
 * owner of a directory can replace anything below it with a link at any time. A path therefore counts as another user's
 * if that user owns the file, or any directory or link that leads to it.
 *
 * <p>A process that does not run as root is restricted only by {@link OwnerGuard}. Thread-safe.
 */
public final class RootGuard {
    private RootGuard() {}

    /**
     * Checks a path, which need not exist yet.
     *
     * @throws OtherUserException if this process runs as root, and the path is another user's
     */
    public static void check(Path path) {
        if (ProcessUser.IS_ROOT) {
            new ResolvedPath(path).requireNoOtherUser();
        }
    }

    /**
     * Like {@link #check}, but also returns whether the path exists. Testing that separately would be unsafe: in a
     * directory such as {@code /tmp}, another user could create the path after it has passed the check.
     */
    public static boolean checkExists(Path path) {
        if (!ProcessUser.IS_ROOT) {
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
        return ProcessUser.IS_ROOT ? new ResolvedPath(file).open() : Files.newInputStream(file);
    }
}
