package io.rollcall.server.base.system;

import com.google.common.collect.Sets;
import io.rollcall.file.DurableFiles;
import io.rollcall.text.ShellWords;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates files and directories that only their owner can access. They have mode 0600 or 0700 from the moment of
 * creation, regardless of the umask. File systems without POSIX permissions use their own defaults.
 */
public final class OwnerOnly {
    private static final Logger log = LoggerFactory.getLogger(OwnerOnly.class);
    private static final boolean IS_POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> WORLD = PosixFilePermissions.fromString("------rwx");
    private static final int SET_GROUP_ID = 1 << 10;

    private OwnerOnly() {}

    /** Returns the attributes for creating a file with mode 0600. */
    public static FileAttribute<?>[] file() {
        return mode("rw-------");
    }

    /** Returns the attributes for creating a directory in which no other user can replace a private one. */
    public static FileAttribute<?>[] parentDirectory() {
        return mode("rwxr-xr-x");
    }

    /** Creates an empty file, or restricts the permissions of the file if it already exists. */
    public static void createFile(Path file) throws IOException {
        try {
            Files.createFile(file, file());
        } catch (FileAlreadyExistsException _) {
            restrict(file);
        }
    }

    /** Atomically and durably creates or replaces a file. Only one thread or process may write it at a time. */
    public static void write(Path file, byte[] content) throws IOException {
        DurableFiles.write(file, content, file());
    }

    /** Creates a directory, and its parents, if it does not exist. */
    public static void createDirectory(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent, parentDirectory());
        }
        Files.createDirectories(directory, mode("rwx------"));
    }

    private static FileAttribute<?>[] mode(String mode) {
        return IS_POSIX
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /**
     * Removes all group and other permissions from a file. The file may have such permissions if it was copied, or is
     * on a volume that Kubernetes has mounted. Logs a warning if the file remains accessible to every user.
     */
    public static void restrict(Path file) throws IOException {
        Set<PosixFilePermission> before = permissions(file);
        if (OWNER.containsAll(before)) {
            return;
        }
        try {
            Files.setPosixFilePermissions(file, Sets.intersection(before, OWNER));
            log.info("{} is now accessible only to its owner (was {})", file, PosixFilePermissions.toString(before));
        } catch (IOException e) {
            // The permissions cannot be changed, because the file belongs to another user. Group permissions cause no
            // warning, because this process may need them to read the file. Warn only if every user has access.
            permissionWarning(file).ifPresent(warning -> log.warn("{} as the file's owner", warning, e));
        }
    }

    /**
     * Checks whether a file or directory is accessible to all users. If so, returns a warning that includes the command
     * to fix the permissions. Group permissions cause no warning, because a service usually gets access to its secrets
     * and its volume through its group.
     */
    public static Optional<String> permissionWarning(Path file) {
        try {
            Set<PosixFilePermission> permissions = permissions(file);
            return Collections.disjoint(permissions, WORLD) || isGroupVolume(file, permissions)
                    ? Optional.empty()
                    : Optional.of(file + " is accessible to other users (" + PosixFilePermissions.toString(permissions)
                            + "); run 'chmod o= " + ShellWords.quote(file) + "'");
        } catch (IOException _) {
            // No warning is needed, because the code that reads the file reports the I/O error.
            return Optional.empty();
        }
    }

    /**
     * Returns whether a directory looks like a volume that Kubernetes has prepared for a pod's {@code fsGroup}. Such a
     * directory usually has mode 2775, so every user can list it. The gateway does not warn about that, because the pod
     * cannot change the mode, and other users can see only the names of the files.
     */
    private static boolean isGroupVolume(Path file, Set<PosixFilePermission> permissions) throws IOException {
        return Files.isDirectory(file)
                && !permissions.contains(PosixFilePermission.OTHERS_WRITE)
                && ((Integer) Files.getAttribute(file, "unix:mode") & SET_GROUP_ID) != 0;
    }

    private static Set<PosixFilePermission> permissions(Path file) throws IOException {
        return IS_POSIX && Files.exists(file) ? Files.getPosixFilePermissions(file) : Set.of();
    }
}
