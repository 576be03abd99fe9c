package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.text.ShellWords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The files in the data directory that record this gateway's id, and what the {@link RollbackDetector} has seen in
 * etcd. After rehearsing a restore on a copy of etcd, an operator may have to make the gateway forget its
 * {@link SeenKeys}. They are therefore kept in a separate file, which can be deleted without changing the gateway's id.
 *
 * <p>Thread-safe. The lock of {@link io.rollcall.server.store.DataDirectory} ensures that only one process uses the
 * files.
 */
public final class SeenRevision {
    static final String FILE = "etcd.json";
    static final String KEYS_FILE = "etcd-keys.json";
    private static final String EMPTY_REGISTRY_RISK =
            "With an empty registry, new nodes could create a running cluster a second time.";
    private static final Row<Seen> ROW = new Row<>("seen", Seen.class);
    private static final Row<SeenKeys> KEYS_ROW = Row.acrossVersions("seen keys", SeenKeys.class);

    private final Path file;
    private volatile Seen seen;
    private volatile SeenKeys keys;

    /**
     * @param gateway this gateway's id
     * @param registry the registry id, or an empty string if none has been seen yet
     * @param revision the latest etcd revision seen
     */
    record Seen(String gateway, String registry, long revision) {}

    private SeenRevision(Path file, Seen seen, SeenKeys keys) {
        this.file = file;
        this.seen = seen;
        this.keys = keys;
    }

    /**
     * Reads the files, or creates a new gateway id.
     *
     * @param directory the data directory, which the caller must have locked
     * @throws IOException if a file cannot be read or written; the message explains what to do
     */
    public static SeenRevision in(Path directory, SecureRandom random) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            write(file, ROW, new Seen(RegistryIds.newId(random), "", 0));
        }
        return new SeenRevision(file, read(file, ROW), readKeys(directory));
    }

    /** Returns whether the directory's gateway has ever used a registry in etcd. Changes nothing. */
    public static boolean hasUsedEtcd(Path directory) throws IOException {
        return lastUse(directory).isPresent();
    }

    /** @param prefix the registry's etcd prefix, or null if it has not been recorded */
    public record LastUse(String registry, @Nullable String prefix) {}

    /** Returns the registry in etcd that the directory's gateway last used, if there is one. Changes nothing. */
    public static Optional<LastUse> lastUse(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        String registry = Files.exists(file) ? read(file, ROW).registry() : "";
        return registry.isEmpty()
                ? Optional.empty()
                : Optional.of(new LastUse(registry, readKeys(directory).prefix()));
    }

    private static SeenKeys readKeys(Path directory) throws IOException {
        Path file = directory.resolve(KEYS_FILE);
        return Files.exists(file) ? read(file, KEYS_ROW) : SeenKeys.NONE;
    }

    private static <T> T read(Path file, Row<T> row) throws IOException {
        try {
            return ChecksummedValue.read(
                    row, "", 0, ByteString.copyFromUtf8(Files.readString(file).strip()));
        } catch (IOException e) {
            throw new IOException(
                    file + " is damaged (" + e.getMessage()
                            + "); delete the file and restart the gateway. If etcd was restored from a snapshot,"
                            + " run 'rollcall-gateway adopt-restore' before you restart the gateway",
                    e);
        }
    }

    /** Returns an instance for a gateway that has never connected to a registry. Intended for tests. */
    static SeenRevision of(String gateway) {
        return new SeenRevision(Path.of(FILE), new Seen(gateway, "", 0), SeenKeys.NONE);
    }

    /** Returns this gateway's id, which is stable across restarts with the same data directory. */
    public String gateway() {
        return seen.gateway();
    }

    /** Returns the id of the registry that this gateway last used, or an empty string if there is none. */
    public String registry() {
        return seen.registry();
    }

    /**
     * Checks that this gateway may create a new registry after finding none in etcd. If this gateway has used a
     * registry before, then that registry has been lost. Silently replacing the lost registry would let tenants'
     * clusters bootstrap a second time.
     *
     * @throws IOException if this gateway has seen a registry before, in etcd or in its embedded store
     */
    void requireNoRegistrySeen(String prefix) throws IOException {
        if (!seen.registry().isEmpty()) {
            throw new IOException("etcd has no registry under " + prefix
                    + ", but this gateway previously used registry " + seen.registry()
                    + "; check etcd-endpoints and etcd-prefix, and restore etcd if it has lost its"
                    + " data. " + EMPTY_REGISTRY_RISK + " To start with an empty registry, delete " + file);
        }
        Path embedded = file.resolveSibling(SqliteStore.FILE);
        if (Files.exists(embedded)) {
            String dataDir = ShellWords.quote(String.valueOf(file.getParent()));
            throw new IOException("etcd has no registry under " + prefix + ", but this gateway has one in " + embedded
                    + "; copy that registry to etcd with 'rollcall-gateway backup --data-dir "
                    + dataDir
                    + " FILE' and 'rollcall-gateway restore'. " + EMPTY_REGISTRY_RISK
                    + " To start with an empty registry, move the file to another directory");
        }
    }

    /**
     * Returns the latest etcd revision that was saved for the registry with the given ID, or 0 if the saved revision
     * belongs to a different registry.
     */
    long revision(String registry) {
        Seen latest = seen;
        return registry.equals(latest.registry()) ? latest.revision() : 0;
    }

    SeenKeys keys() {
        return keys;
    }

    synchronized void update(SeenKeys latest) throws IOException {
        if (!latest.equals(keys)) {
            write(file.resolveSibling(KEYS_FILE), KEYS_ROW, latest);
            keys = latest;
        }
    }

    /** Persists the given revision if it is higher than the stored one or belongs to another registry. */
    synchronized void update(String registry, long revision) throws IOException {
        if (!registry.equals(seen.registry()) || revision > seen.revision()) {
            Seen latest = new Seen(seen.gateway(), registry, revision);
            write(file, ROW, latest);
            seen = latest;
        }
    }

    private static <T> void write(Path file, Row<T> row, T value) throws IOException {
        String text = ChecksummedValue.write(row, "", 0, value).toStringUtf8() + "\n";
        OwnerOnly.write(file, text.getBytes(StandardCharsets.UTF_8));
    }
}
