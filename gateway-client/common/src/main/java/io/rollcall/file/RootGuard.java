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
 *
 * <p>The commands check credentials (also single files, such as {@code --key-file}), volumes, {@code admin.json}, their
 * output, and the directory of a socket. The gateway's commands check the directories for data, backups and development
 * and, except for {@code serve}, the configuration. Groups do not count, so root can use a Kubernetes volume with an
 * {@code fsGroup}. A directory that root owns, such as a mount point, counts as another user's if that user owns the
 * private key, the enrollment's state or a file of {@code rollcall run} in it.
 *
 * <p>A client only reads another user's credentials, with {@link #open}, which may refuse them on systems other than
 * Linux. Enrolling there fails with the reason {@code directory_unwritable}, even if the directory is already enrolled,
 * so give the join token only to the process that owns the directory, such as a sidecar.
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
