package io.rollcall.client.internal.enrollment;

import static io.rollcall.client.internal.enrollment.EnrollmentDirectory.CURRENT;
import static io.rollcall.client.internal.enrollment.EnrollmentDirectory.ISSUED_PREFIX;
import static io.rollcall.client.internal.enrollment.EnrollmentDirectory.KEY;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.rollcall.client.EnrollmentException;
import io.rollcall.file.DurableFiles;
import io.rollcall.file.FileErrors;
import io.rollcall.file.OtherUserException;
import io.rollcall.file.RootGuard;
import io.rollcall.pem.KeyPairPem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes an {@link EnrollmentDirectory}. Several processes may do so concurrently without a lock. Each writes its own
 * {@code issued-…} subdirectory, and then points the link {@code current} at it with an atomic rename, so the last
 * writer wins.
 *
 * <p>Only the key is secret. The other files are readable by everyone who can enter the directory. Otherwise, if
 * another user in the directory's group renewed the credentials, the directory's owner could not read the new files.
 */
record EnrollmentWriter(Path path) {
    private static final Logger log = LoggerFactory.getLogger(EnrollmentWriter.class);
    /**
     * An {@code issued-…} directory that is younger than this is not deleted, because another process may have just
     * written it, and be about to point the link {@code current} at it.
     */
    private static final Duration MIN_AGE = Duration.ofMinutes(1);
    /** The setgid bit, and the group's permission to enter. Kubernetes sets both on a volume with an fsGroup. */
    private static final int SHARED_WITH_GROUP = 02010;

    /** Creates the directory and the key, unless they exist. */
    void createKey() {
        try {
            RootGuard.check(path);
            if (!Files.isDirectory(path)) {
                Files.createDirectories(path.resolve("..").normalize());
                Files.createDirectories(path, PosixFilePermissions.asFileAttribute(mode("rwx------")));
            }
            requireWritable(); // Fail before a request uses up the join token.
            if (!Files.exists(path.resolve(KEY))) {
                writeKey();
            }
        } catch (OtherUserException e) {
            throw EnrollmentFailures.of(e);
        } catch (IOException | UnsupportedOperationException e) {
            throw unwritable(e);
        }
    }

    /** Returns whether this process may renew the directory. Another user's directory counts as read-only. */
    boolean isWritable() {
        return findRefusal().isEmpty();
    }

    void requireWritable() {
        findRefusal().ifPresent(refusal -> {
            throw refusal;
        });
    }

    private Optional<EnrollmentException> findRefusal() {
        try {
            new EnrollmentDirectory(path).checkOwner();
            return RootGuard.checkExists(path) && Files.isWritable(path)
                    ? Optional.empty()
                    : Optional.of(unwritable(new AccessDeniedException(path.toString())));
        } catch (OtherUserException e) {
            return Optional.of(EnrollmentFailures.of(e));
        }
    }

    private void writeKey() throws IOException {
        Path temporary = Files.createTempFile(path, ".key-", null);
        try {
            write(temporary, generateKey(), isSharedWithGroup() ? "rw-r-----" : "rw-------");
            Files.createLink(path.resolve(KEY), temporary); // Unlike a rename, a link never replaces a file.
        } catch (FileAlreadyExistsException _) {
            log.debug("Another process has created the key in {}", path);
        } finally {
            Files.delete(temporary);
        }
        DurableFiles.forceDirectory(path);
    }

    private static String generateKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return KeyPairPem.format(generator.generateKeyPair());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot generate P-256 keys", e);
        }
    }

    private boolean isSharedWithGroup() throws IOException {
        return ((Integer) Files.getAttribute(path, "unix:mode") & SHARED_WITH_GROUP) == SHARED_WITH_GROUP;
    }

    /**
     * Writes the files into a new {@code issued-…} directory, and points the link {@code current} at it in one rename.
     * Each file also has a link in the top-level directory, such as {@code enrollment.json}, which points to
     * {@code current/enrollment.json}. This method creates any such link that is missing.
     *
     * @param files the contents by name. {@code enrollment.json} must come last, so that its presence shows that the
     *     directory is complete.
     */
    void publish(Map<String, String> files) {
        EnrollmentDirectory directory = new EnrollmentDirectory(path);
        Path previous = directory.target(CURRENT);
        try {
            Path issued = Files.createTempDirectory(path, ISSUED_PREFIX + System.currentTimeMillis() + "-");
            Path link = issued.resolve("link");
            try {
                Files.createSymbolicLink(link, issued.getFileName());
                stage(issued, files);
            } catch (IOException e) {
                delete(issued);
                throw e;
            }
            deleteOlderThan(issued, List.of(previous, directory.target(CURRENT)));
            replace(path.resolve(CURRENT), link);
            for (String name : files.keySet()) {
                if (!directory.isLinked(name)) {
                    replace(path.resolve(name), Files.createSymbolicLink(link, Path.of(CURRENT, name)));
                }
            }
            DurableFiles.forceDirectory(path);
        } catch (IOException | UnsupportedOperationException e) {
            throw unwritable(e);
        }
    }

    /** Atomically replaces a file that is not secret, and that does not belong to a renewal. */
    void replaceFile(String name, String content) {
        requireWritable();
        try {
            Path temporary = Files.createTempFile(path, "." + name + "-", null);
            try {
                write(temporary, content, "rw-r--r--");
                Files.move(temporary, path.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(temporary);
            }
            DurableFiles.forceDirectory(path);
        } catch (IOException | UnsupportedOperationException e) {
            throw unwritable(e);
        }
    }

    private void stage(Path issued, Map<String, String> files) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            write(Files.createFile(issued.resolve(file.getKey())), file.getValue(), "rw-r--r--");
        }
        boolean isGroupWritable =
                isSharedWithGroup() && Files.getPosixFilePermissions(path).containsAll(mode("----w----"));
        Files.setPosixFilePermissions(issued, mode(isGroupWritable ? "rwxrwxr-x" : "rwxr-xr-x"));
        DurableFiles.forceDirectory(issued);
        DurableFiles.forceDirectory(path);
    }

    /**
     * Replaces a file with a symbolic link. If the credentials were copied by a tool that follows links,
     * {@code current} is a real directory, which a rename cannot replace with a link. The directory is therefore moved
     * aside first. That move fails harmlessly if another process has just replaced the directory. On OverlayFS, a
     * directory from the container's image cannot be moved, so it is deleted instead.
     */
    private void replace(Path file, Path link) throws IOException {
        if (Files.isDirectory(file, NOFOLLOW_LINKS)) {
            Path aside = Files.createTempDirectory(path, ISSUED_PREFIX + "0-");
            if (!file.toFile().renameTo(aside.toFile()) && Files.isDirectory(file, NOFOLLOW_LINKS)) {
                delete(file);
            }
        }
        Files.move(link, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private void deleteOlderThan(Path latest, List<Path> kept) throws IOException {
        try (var entries = Files.newDirectoryStream(path, ISSUED_PREFIX + "*")) {
            for (Path issued : entries) {
                if (!kept.contains(issued) && isOld(issued, latest)) {
                    delete(issued);
                }
            }
        }
    }

    /**
     * Returns whether the directory {@code issued} is old enough to delete. Its modification time is compared with that
     * of {@code latest}, the newest directory, instead of with the current time. The files may be on a file server
     * whose clock differs from this machine's.
     */
    private static boolean isOld(Path issued, Path latest) throws IOException {
        try {
            Duration age = Duration.between(
                    Files.getLastModifiedTime(issued, NOFOLLOW_LINKS).toInstant(),
                    Files.getLastModifiedTime(latest).toInstant());
            return age.abs().compareTo(MIN_AGE) > 0;
        } catch (NoSuchFileException deletedByAnotherProcess) {
            return false;
        }
    }

    /** Deletes a directory with its contents, and only logs a failure. */
    static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            log.info("Cannot delete {}: {}", directory, e.toString());
        }
    }

    private static void write(Path file, String content, String mode) throws IOException {
        Files.setPosixFilePermissions(file, mode(mode));
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            Channels.newOutputStream(channel).write(content.getBytes(StandardCharsets.UTF_8));
            channel.force(true);
        }
    }

    private static Set<PosixFilePermission> mode(String text) {
        return PosixFilePermissions.fromString(text);
    }

    EnrollmentException unwritable(Exception cause) {
        String detail = FileErrors.reason(cause);
        if (cause instanceof AccessDeniedException) {
            detail = "permission denied, or the file system is read-only";
        } else if (cause instanceof FileAlreadyExistsException e) {
            detail = e.getFile() + " is not a directory";
        }
        return new EnrollmentException(
                EnrollmentFailures.DIRECTORY_UNWRITABLE,
                false,
                "cannot write to " + path + ": " + detail
                        + " (expected: a writable directory on a file system with links and POSIX permissions)",
                cause);
    }
}
