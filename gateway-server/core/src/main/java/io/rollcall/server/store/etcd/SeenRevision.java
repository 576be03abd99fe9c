package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.server.ops.system.OwnerOnly;
import io.rollcall.server.store.DurableFiles;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.Row;
import io.rollcall.server.store.sqlite.SqliteStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/**
 * A file in the data directory that records this gateway's id and the latest etcd revision that the gateway has seen.
 * The gateway uses this revision to detect that etcd was restored from a snapshot. A restored etcd reuses revision
 * numbers, and the etcd cluster id does not reveal the restore.
 *
 * <p>Thread-safe. The lock of {@link io.rollcall.server.store.DataDirectory} ensures that only one process uses the
 * file.
 */
public final class SeenRevision {
    static final String FILE = "etcd.json";
    private static final Row<Seen> ROW = new Row<>("seen", Seen.class);

    private final Path file;
    private Seen seen;

    /**
     * @param gateway this gateway's id
     * @param registry the registry id, or an empty string if none has been seen yet
     * @param revision the latest etcd revision seen
     */
    record Seen(String gateway, String registry, long revision) {}

    private SeenRevision(Path file, Seen seen) {
        this.file = file;
        this.seen = seen;
    }

    /**
     * Reads the file, or creates it with a new gateway id.
     *
     * @param directory the data directory, which the caller must have locked
     * @throws IOException if the file cannot be read or written; the message explains what to do
     */
    public static SeenRevision in(Path directory, SecureRandom random) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            SeenRevision created = new SeenRevision(file, new Seen(RegistryIds.newId(random), "", 0));
            created.write();
            return created;
        }
        try {
            String text = Files.readString(file).strip();
            return new SeenRevision(file, ChecksummedValue.read(ROW, "", 0, ByteString.copyFromUtf8(text)));
        } catch (IOException e) {
            throw new IOException(
                    file + " is damaged (" + e.getMessage()
                            + "); delete the file and restart the gateway. If etcd was restored from a snapshot,"
                            + " run scripts/adopt-restore before you restart the gateway",
                    e);
        }
    }

    /** Returns an instance for a gateway that has never connected to a registry. Intended for tests. */
    static SeenRevision of(String gateway) {
        return new SeenRevision(Path.of(FILE), new Seen(gateway, "", 0));
    }

    /** Returns this gateway's id, which is stable across restarts with the same data directory. */
    public String gateway() {
        return seen.gateway();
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
                    + " under that prefix; check etcd-endpoints and etcd-prefix, and restore etcd if it has lost its"
                    + " data. To start with an empty registry, delete " + file);
        }
        Path embedded = file.resolveSibling(SqliteStore.FILE);
        if (Files.exists(embedded)) {
            throw new IOException("etcd has no registry under " + prefix + ", but this gateway has one in " + embedded
                    + "; copy that registry to etcd with scripts/import. To start with an empty registry, move the"
                    + " file to another directory");
        }
    }

    /**
     * @throws IOException if this gateway has seen the same registry at a higher revision, which means that etcd was
     *     rolled back
     */
    void requireNotRolledBack(String registry, long revision) throws IOException {
        if (registry.equals(seen.registry()) && revision < seen.revision()) {
            throw new IOException(
                    "etcd holds an older copy of the registry than this gateway has seen (etcd is at revision "
                            + revision + ", but this gateway has seen revision " + seen.revision()
                            + "); if etcd was restored intentionally, run scripts/adopt-restore once and restart all gateways");
        }
    }

    /** Persists the given revision if it is higher than the stored one or belongs to another registry. */
    public synchronized void update(String registry, long revision) throws IOException {
        if (!registry.equals(seen.registry()) || revision > seen.revision()) {
            seen = new Seen(seen.gateway(), registry, revision);
            write();
        }
    }

    private void write() throws IOException {
        Path tempFile = file.resolveSibling(FILE + ".new");
        Files.deleteIfExists(tempFile);
        OwnerOnly.createFile(tempFile);
        Files.writeString(tempFile, ChecksummedValue.write(ROW, "", 0, seen).toStringUtf8() + "\n");
        DurableFiles.force(tempFile);
        DurableFiles.replace(tempFile, file);
    }
}
