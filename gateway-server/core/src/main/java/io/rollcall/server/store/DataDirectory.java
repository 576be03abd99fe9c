package io.rollcall.server.store;

import io.rollcall.file.OwnerGuard;
import io.rollcall.server.base.system.FileFailure;
import io.rollcall.server.base.system.OwnerOnly;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.spi.FileSystemProvider;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gateway's data directory, which only one process may use at a time. The process locks {@code gateway.lock} in the
 * directory and writes its process id to that file. The lock is a POSIX advisory lock, so it is released even if the
 * process crashes. Files in the directory are readable only by their owner.
 */
public final class DataDirectory implements AutoCloseable {
    /** The name of the file that holds the generated token for {@code /metrics}. */
    public static final String METRICS_TOKEN_FILE = "metrics-token";

    private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);
    private static final String LOCK_FILE = "gateway.lock";
    private static final String ROOT = "root";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Pattern OWN_FILE = Pattern.compile(
            "gateway\\.lock|last-backup|metrics-token|(registry\\.db|audit[.-]|etcd[.-]|issued-|replaced-|\\.?console-admin-).*");
    private static final int MAX_HOLDER_BYTES = 200;

    private final Path path;
    private final FileChannel lockFile;

    private DataDirectory(Path path, FileChannel lockFile) {
        this.path = path;
        this.lockFile = lockFile;
    }

    /**
     * Creates the directory if needed, accessible only to its owner, and locks it until this object is closed or the
     * process exits.
     *
     * @throws IOException if the directory cannot be used or another process has locked it; the message explains what
     *     to do
     */
    public static DataDirectory lock(Path path) throws IOException {
        return lock(path, "another gateway", "stop that gateway, or use a different --data-dir");
    }

    /** Like {@link #lock(Path)}, for a command-line tool that must not run while a gateway is using the directory. */
    public static DataDirectory lockForCommand(Path path) throws IOException {
        requireNotRootForOtherUser(path);
        return lock(path, "a running gateway", "stop the gateway first");
    }

    private static DataDirectory lock(Path path, String holder, String remedy) throws IOException {
        FileChannel lockFile = null;
        try {
            checkOwner(path);
            OwnerOnly.createDirectory(path);
            checkOwner(path); // Another user may have created the directory first.
            OwnerOnly.createFile(path.resolve(LOCK_FILE));
            lockFile = FileChannel.open(path.resolve(LOCK_FILE), StandardOpenOption.READ, StandardOpenOption.WRITE);
            if (!tryLock(lockFile)) {
                throw new IOException(
                        "data-dir: " + path + " is locked by " + holder + " (" + readHolder(lockFile) + "); " + remedy);
            }
            writeHolder(lockFile);
            // Warn if other users can access the directory. Do not change the permissions, because the directory may
            // have other uses, as a home directory or /tmp does.
            OwnerOnly.permissionWarning(path).ifPresent(log::warn);
            return new DataDirectory(path, lockFile);
        } catch (IOException e) {
            if (lockFile != null) {
                lockFile.close();
            }
            throw e instanceof FileSystemException failure ? unusable(path, failure) : e;
        }
    }

    /** @throws io.rollcall.file.OtherUserException if the directory or one of the gateway's files is another user's */
    private static void checkOwner(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            OwnerGuard.check(path);
            return;
        }
        try (Stream<Path> entries = Files.list(path)) {
            OwnerGuard.check(
                    path,
                    entries.filter(entry -> OWN_FILE.matcher(String.valueOf(entry.getFileName()))
                                    .matches())
                            .toList());
        }
    }

    /**
     * Prevents root from creating files in the data directory of a gateway that runs as another user, because that
     * gateway could not open them. Every command that creates files in the directory calls this method first.
     *
     * <p>A command that only reads a database does not need this check. SQLite may create working files even for a
     * read, but when it runs as root, it assigns them to the owner of the database file.
     *
     * @throws IOException if this process runs as root and the directory is in use by another user
     */
    public static void requireNotRootForOtherUser(Path path) throws IOException {
        if (!ROOT.equals(System.getProperty("user.name")) || !Files.exists(path)) {
            return;
        }
        // Find the user as whom the gateway runs. Prefer the owner of the lock file to the owner of the directory,
        // because a directory that is a mounted volume often belongs to root.
        Path lockFile = path.resolve(LOCK_FILE);
        String owner = Files.exists(lockFile, LinkOption.NOFOLLOW_LINKS)
                ? Files.getOwner(lockFile, LinkOption.NOFOLLOW_LINKS).getName()
                : Files.getOwner(path).getName();
        if (!owner.equals(ROOT)) {
            throw new IOException("data-dir: " + path + " belongs to user " + owner + ", who could not open files that"
                    + " root creates; run this command as that user, for example with 'sudo -u " + owner + "'");
        }
    }

    /**
     * Checks that {@link #lock} could create or write to the directory, and warns if other users can access the
     * directory. Opens no file, and ignores whether a gateway is using the directory.
     */
    public static void check(Path path) throws IOException {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try {
            if (!Files.isDirectory(existing)) {
                throw new FileAlreadyExistsException(existing.toString());
            }
            FileSystemProvider files = path.getFileSystem().provider();
            files.checkAccess(existing, AccessMode.WRITE, AccessMode.EXECUTE);
            if (Files.exists(path.resolve(LOCK_FILE))) {
                files.checkAccess(path.resolve(LOCK_FILE), AccessMode.READ, AccessMode.WRITE);
            }
        } catch (FileSystemException e) {
            throw unusable(path, e);
        }
        OwnerOnly.permissionWarning(path).ifPresent(log::warn);
    }

    /**
     * Returns whether another process, such as a running gateway, has locked the directory. Do not call this method in
     * the process that holds the lock, because closing any descriptor of the lock file releases the lock.
     *
     * @throws IOException if no gateway has used the directory yet, or this user cannot write to it
     */
    public static boolean isLocked(Path path) throws IOException {
        try (FileChannel lockFile = FileChannel.open(path.resolve(LOCK_FILE), StandardOpenOption.WRITE)) {
            return !tryLock(lockFile);
        } catch (NoSuchFileException e) {
            throw new IOException(
                    "data-dir: no gateway has run in " + path.toAbsolutePath().normalize()
                            + "; pass the gateway's --config or --data-dir, which is dev-certs/gateway/data for a"
                            + " development gateway",
                    e);
        } catch (AccessDeniedException e) {
            throw new IOException("data-dir: " + path + " is not writable; run this command as the gateway's user", e);
        }
    }

    public Path path() {
        return path;
    }

    /**
     * Returns a value that identifies a locked directory until the machine reboots, or an empty string on systems other
     * than Linux. The value consists of the kernel's boot id and the lock file's device and inode. A copy of the
     * directory therefore has a different value, even under the same path on a clone of the machine's disk.
     */
    public static String fingerprint(Path path) throws IOException {
        // Do not open the lock file, because closing any of its descriptors would release the lock.
        Object file = Files.readAttributes(path.resolve(LOCK_FILE), BasicFileAttributes.class)
                .fileKey();
        return file == null || !Files.isReadable(BOOT_ID)
                ? ""
                : Files.readString(BOOT_ID).strip() + " " + file;
    }

    private static boolean tryLock(FileChannel lockFile) throws IOException {
        try {
            return lockFile.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            return false; // already locked by this process
        }
    }

    private static void writeHolder(FileChannel lockFile) throws IOException {
        String holder = "process " + ProcessHandle.current().pid() + " since "
                + Instant.now().truncatedTo(ChronoUnit.SECONDS) + "\n";
        lockFile.truncate(0);
        lockFile.write(StandardCharsets.UTF_8.encode(holder), 0);
    }

    private static String readHolder(FileChannel lockFile) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(MAX_HOLDER_BYTES);
        lockFile.read(buffer, 0);
        return StandardCharsets.UTF_8.decode(buffer.flip()).toString().strip();
    }

    private static IOException unusable(Path path, FileSystemException e) {
        return new IOException("data-dir: " + path + " " + describeFailure(e), e);
    }

    private static String describeFailure(FileSystemException e) {
        if (e instanceof AccessDeniedException) {
            return "is not writable; give the gateway's user write access, or use a different --data-dir";
        }
        if (e instanceof FileAlreadyExistsException) {
            return "is a file (expected: a directory or an unused path); use a different --data-dir";
        }
        return FileFailure.describe(
                "cannot be used",
                e,
                "check that the disk has free space and that the gateway's user can write to the directory, or use a different"
                        + " --data-dir. If the disk stays read-only, you can still back up its store, and restore that"
                        + " backup into another directory");
    }

    /** Releases the lock on the directory. */
    @Override
    public void close() throws IOException {
        lockFile.close();
    }
}
