package io.rollcall.devcerts;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.rollcall.issuer.KeyDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A file lock that prevents concurrent runs of dev-certs from writing to the same output directory. The lock file is in
 * the {@code .issuer} subdirectory. This class creates the subdirectory and the lock file, and makes them accessible
 * only to their owner.
 */
final class OutputDirectoryLock {

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private OutputDirectoryLock() {}

    /**
     * Runs {@code work} while holding the output directory's file lock. The method is synchronized because a file lock
     * makes only other processes wait. A second thread in the same JVM that requested the lock would get an exception.
     */
    static synchronized <T> T withLock(Path root, Supplier<T> work) {
        try (FileChannel channel = open(root)) {
            channel.lock(); // Closing the channel releases the lock.
            return work.get();
        } catch (IOException e) {
            throw new DevCertsException("Cannot use " + root + " as a directory for certificates (" + e + ")", e);
        }
    }

    private static FileChannel open(Path root) throws IOException {
        return FileChannel.open(privateDirectory(root).resolve("lock"), Set.of(CREATE, WRITE), mode("rw-------"));
    }

    private static Path privateDirectory(Path root) throws IOException {
        Path directory = root.resolve(IssuerFiles.DIRECTORY);
        KeyDirectory keys = new KeyDirectory(root);
        keys.create(root);
        keys.requireOwn(directory.resolve("lock"));
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, mode("rwx------"));
        }
        if (!Files.getPosixFilePermissions(directory).equals(OWNER_ONLY)) {
            Files.setPosixFilePermissions(directory, OWNER_ONLY);
        }
        return directory;
    }

    private static FileAttribute<Set<PosixFilePermission>> mode(String mode) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
    }
}
