package io.rollcall.server.store.sqlite;

import io.rollcall.file.DurableFiles;
import io.rollcall.file.FileErrors;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.FileFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a gateway from taking an empty or missing data directory for a new installation (D3). Such a directory holds no
 * evidence of earlier use, so the evidence is the file {@value #FILE}, beside the configuration file.
 *
 * <pre>
 * no file                        Only the data directory's own files can show that a store was lost. A gateway
 *                                without "dev" creates an empty file once its store is open.
 * the file, as init wrote it     The gateway may create its store. It then empties the file, before it serves anyone.
 * the file, empty or a copy      The store must exist, unless an operator permits a new one; see DatabaseCreation.
 * </pre>
 *
 * <p>The permission for the first start is not kept in the data directory, where a disk that is mounted later would
 * hide it until the day on which that disk is missing.
 */
public final class ExpectedStore {
    /** The name of the file in the configuration directory. */
    public static final String FILE = "expect-store";

    private static final Logger log = LoggerFactory.getLogger(ExpectedStore.class);
    private static final String UNPROTECTED =
            "if its data directory is ever lost or not mounted, the gateway will start with an empty store";

    /** The directories of names such as {@code /dev/stdin}, where a file would not survive a reboot. */
    private static final Set<String> DESCRIPTOR_DIRECTORIES = Set.of("/dev", "/dev/fd", "/proc/self/fd");

    private ExpectedStore() {}

    /**
     * Writes the permission for the first start to a new, empty {@value #FILE}. A copy of the file does not have the
     * permission, because a copy that was saved before the first start would otherwise accept an empty store on the
     * host that replaces the gateway.
     */
    public static void permitFirstStart(Path file) throws IOException {
        FileTime created = creationTime(file);
        Files.write(file, permission(file));
        // Where Java cannot read a file's creation time, it reports the modification time instead.
        Files.setLastModifiedTime(file, created);
    }

    /**
     * Checks that an SQLite store exists if the configuration expects one. This method changes nothing and does not
     * open the database, so a gateway may be running.
     *
     * @throws IOException if the store has been lost, or its restore is unfinished; the message explains what to do
     */
    public static void requireNotLost(GatewayConfig config) throws IOException {
        Path file = fileOf(config).orElse(null);
        if (file == null || permitsFirstStart(file)) {
            return;
        }
        String evidence = "the configuration expects a store (" + file
                + (isEmpty(file) ? "" : " permits a first start only if it is writable, and is not a copy") + ")";
        new DatabaseCreation(DatabaseFile.in(config.get(Setting.DATA_DIR))).requirePresent(evidence);
    }

    /**
     * Durably removes the permission for the first start, if there is one. Call this method when the store is open, so
     * that a start that crashes earlier can be repeated. A gateway on etcd calls it too, because it may later be
     * configured for SQLite.
     *
     * @throws IOException if the permission remains, in which case the gateway must not serve
     */
    public static void endFirstStart(GatewayConfig config) throws IOException {
        Path file = fileOf(config).orElse(null);
        if (file == null || !permitsFirstStart(file)) {
            return;
        }
        try {
            // Empty the file in place, because the Debian package's service cannot write to the directory.
            Files.write(file, new byte[0]);
            DurableFiles.force(file);
        } catch (IOException e) {
            throw new IOException(file + " " + FileFailure.describe("cannot be written", e, "check its disk"), e);
        }
    }

    /**
     * Durably creates an empty {@value #FILE} for a gateway on SQLite without {@code dev}, unless that name exists.
     * Call this method when the store is open, so that a start that fails earlier can be repeated. A read-only
     * configuration is valid, so a failure causes only a warning.
     */
    public static void createIfMissing(GatewayConfig config) {
        if (config.get(Setting.DEV) || fileOf(config).isPresent()) {
            return;
        }
        Path file = config.directory()
                .filter(directory -> !DESCRIPTOR_DIRECTORIES.contains(directory.toString()))
                .map(directory -> directory.resolve(FILE))
                .orElse(null);
        if (file == null) {
            log.warn(
                    "{}, because it has no configuration file beside which it could create {}. Put its settings in a"
                            + " file, and name that file with --config",
                    UNPROTECTED,
                    FILE);
            return;
        }
        try {
            Files.createFile(file);
            DurableFiles.force(file);
            DurableFiles.forceParentDirectory(file);
            log.info("created {}, so the gateway will refuse to start if its store is missing", file);
        } catch (IOException e) {
            log.warn(
                    "{}, because it cannot create {} ({}). Add an empty file of that name to the configuration. With"
                            + " the Helm chart, instead run 'helm upgrade' while the pod is ready, or set"
                            + " persistence.expectStore to true",
                    UNPROTECTED,
                    file,
                    FileErrors.reason(e));
        }
    }

    private static Optional<Path> fileOf(GatewayConfig config) {
        return config.directory()
                .map(directory -> directory.resolve(FILE))
                .filter(file -> Files.exists(file, LinkOption.NOFOLLOW_LINKS));
    }

    /** A permission that the gateway cannot remove would apply to every start, so it does not count. */
    private static boolean permitsFirstStart(Path file) throws IOException {
        return !isEmpty(file)
                && Files.isReadable(file)
                && Files.isWritable(file)
                && Arrays.equals(Files.readAllBytes(file), permission(file));
    }

    private static boolean isEmpty(Path file) throws IOException {
        return !Files.isRegularFile(file) || Files.size(file) == 0;
    }

    /** Returns text that identifies this very file, and that survives a reboot, a rename and a change of owner. */
    private static byte[] permission(Path file) throws IOException {
        String text = "The first start may create the store. This applies only to inode %s, created at %s.\n"
                .formatted(
                        Files.getAttribute(file, "unix:ino"), creationTime(file).toMillis());
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static FileTime creationTime(Path file) throws IOException {
        return (FileTime) Files.getAttribute(file, "creationTime");
    }
}
