package io.rollcall.server.ops.system;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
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
    private static final Set<PosixFilePermission> OTHERS = EnumSet.of(
            PosixFilePermission.GROUP_READ,
            PosixFilePermission.GROUP_WRITE,
            PosixFilePermission.GROUP_EXECUTE,
            PosixFilePermission.OTHERS_READ,
            PosixFilePermission.OTHERS_WRITE,
            PosixFilePermission.OTHERS_EXECUTE);

    private OwnerOnly() {}

    /** Returns the attributes for creating a file with mode 0600. */
    public static FileAttribute<?>[] file() {
        return mode("rw-------");
    }

    /** Creates an empty file, or restricts the permissions of the file if it already exists. */
    public static void createFile(Path file) throws IOException {
        try {
            Files.createFile(file, file());
        } catch (FileAlreadyExistsException e) {
            restrict(file);
        }
    }

    /** Creates a directory, and its parents, if it does not exist. */
    public static void createDirectory(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        Files.createDirectories(directory, mode("rwx------"));
    }

    private static FileAttribute<?>[] mode(String mode) {
        return IS_POSIX
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    /**
     * Removes all group and other permissions from a file. The file may have such permissions if it was copied, or
     * created by an earlier gateway version. Logs a warning if the permissions cannot be changed.
     */
    public static void restrict(Path file) throws IOException {
        Set<PosixFilePermission> others = permissionsOfOthers(file);
        if (others.isEmpty()) {
            return;
        }
        Set<PosixFilePermission> before = Files.getPosixFilePermissions(file);
        Set<PosixFilePermission> remaining = EnumSet.copyOf(before);
        remaining.removeAll(OTHERS);
        try {
            Files.setPosixFilePermissions(file, remaining);
            log.info("{} is now accessible only to its owner (was {})", file, PosixFilePermissions.toString(before));
        } catch (IOException e) {
            log.warn("{} is accessible to other users; run 'chmod go= {}' as the file's owner", file, file, e);
        }
    }

    /**
     * Returns a warning if users other than the file's owner have permissions on the file, and empty otherwise. The
     * warning includes a remedy.
     */
    public static Optional<String> permissionWarning(Path file) {
        try {
            Set<PosixFilePermission> others = permissionsOfOthers(file);
            return others.isEmpty()
                    ? Optional.empty()
                    : Optional.of(file + " is accessible to other users ("
                            + PosixFilePermissions.toString(Files.getPosixFilePermissions(file)) + "); run 'chmod go= "
                            + file + "'");
        } catch (IOException e) {
            // No warning is needed, because the code that reads the file reports the I/O error.
            return Optional.empty();
        }
    }

    private static Set<PosixFilePermission> permissionsOfOthers(Path file) throws IOException {
        if (!IS_POSIX || !Files.exists(file)) {
            return Set.of();
        }
        Set<PosixFilePermission> others = EnumSet.noneOf(PosixFilePermission.class);
        others.addAll(Files.getPosixFilePermissions(file));
        others.retainAll(OTHERS);
        return others;
    }
}
