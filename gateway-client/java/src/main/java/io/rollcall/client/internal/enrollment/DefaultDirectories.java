package io.rollcall.client.internal.enrollment;

import io.rollcall.client.CredentialsException;
import io.rollcall.file.FileErrors;
import io.rollcall.file.OtherUserException;
import io.rollcall.protocol.JoinToken;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the credentials directory of a node that has a join token, but names no directory. The Python client follows
 * the same rule. Thread-safe.
 *
 * <ul>
 * <li>A node that requests an ID uses {@code ~/.rollcall/CA/NAMESPACE/node-ID}, so that it can run again.
 * <li>Any other node uses a temporary directory of this process, and enrolls as an ephemeral node. Processes with the
 *     same environment are therefore different nodes.
 * </ul>
 */
public final class DefaultDirectories {
    private static final Logger log = LoggerFactory.getLogger(DefaultDirectories.class);

    /** The number of bytes of the CA's fingerprint that tell the directories of different gateways apart. */
    private static final int CA_BYTES = 8;

    /** The temporary directories by join token. All clients of this process that have one token are the same node. */
    private static final Map<JoinToken, Path> temporary = new HashMap<>();

    private static boolean hasShutdownHook;

    private DefaultDirectories() {}

    /**
     * Returns the directory for a node. Creates it if it is temporary, and otherwise its parents.
     *
     * @throws CredentialsException if the node needs a named directory, or the chosen one is another user's or cannot be
     *     created
     */
    public static Path choose(
            JoinToken token, EnrollmentOptions options, Function<String, @Nullable String> environment) {
        if (options.hasDisk() || token.secret().isEmpty()) {
            throw new CredentialsException((options.hasDisk() ? "a member with a disk" : "a pod")
                    + " must keep its credentials; set ROLLCALL_CREDENTIALS to a directory for them."
                    + " The join token has not been used");
        }
        if (options.nodeId().isEmpty()) {
            return temporaryFor(token);
        }
        String home = Optional.ofNullable(environment.apply("HOME"))
                .filter(value -> !value.isEmpty())
                .orElse(System.getProperty("user.home"));
        String ca = HexFormat.of().formatHex(Base64.getUrlDecoder().decode(token.pin()), 0, CA_BYTES);
        return requirePrivate(Path.of(
                home,
                ".rollcall",
                ca,
                token.namespace(),
                "node-" + options.nodeId().getAsInt()));
    }

    /** Creates the directory's parents. The user has not named this directory, so it never counts as a shared one. */
    private static Path requirePrivate(Path directory) {
        try {
            new EnrollmentDirectory(EnrollmentDirectory.absolute(directory)).requireOwn();
            Files.createDirectories(
                    Objects.requireNonNull(directory.getParent()),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            return directory;
        } catch (OtherUserException e) {
            throw EnrollmentFailures.of(e);
        } catch (IOException | UnsupportedOperationException e) {
            throw new EnrollmentWriter(directory).unwritable(e);
        }
    }

    private static synchronized Path temporaryFor(JoinToken token) {
        if (!hasShutdownHook) {
            Runtime.getRuntime().addShutdownHook(new Thread(DefaultDirectories::deleteAfterShutdownHooks));
            hasShutdownHook = true;
        }
        return temporary.computeIfAbsent(token, _ -> {
            try {
                return EnrollmentDirectory.absolute(Files.createTempDirectory("rollcall-node-")); // Mode 0700.
            } catch (IOException e) {
                throw new CredentialsException(
                        "cannot create a temporary directory for the credentials: " + FileErrors.reason(e)
                                + "; set ROLLCALL_CREDENTIALS to a writable directory",
                        e);
            }
        });
    }

    static synchronized boolean isTemporary(Path directory) {
        return temporary.containsValue(directory);
    }

    /** Deletes the temporary directories now. A program that halts the JVM calls this after closing its clients. */
    public static synchronized void deleteTemporary() {
        temporary.values().forEach(EnrollmentWriter::delete);
        temporary.clear();
    }

    /**
     * Makes the JVM delete the temporary directories after all shutdown hooks have finished. The application's hooks
     * run concurrently with the one that calls this method, and still need the files to deregister.
     */
    private static synchronized void deleteAfterShutdownHooks() {
        for (Path directory : temporary.values()) {
            try (Stream<Path> files = Files.walk(directory)) {
                files.map(Path::toFile).forEach(File::deleteOnExit); // The JVM deletes them in reverse order.
            } catch (IOException | UncheckedIOException e) {
                log.info("Cannot delete {}: {}", directory, e.toString());
            }
        }
    }
}
