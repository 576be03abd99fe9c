package io.rollcall.server.store.etcd;

import com.google.protobuf.ByteString;
import io.rollcall.server.config.OwnerOnly;
import io.rollcall.server.store.DurableFiles;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/**
 * What a gateway remembers of etcd in its data directory: its own id there, and the latest revision that it has seen. An
 * etcd that was restored to an earlier moment hands out the same revisions again; its cluster id does not tell.
 *
 * <p>Thread-safe; used by one process ({@link io.rollcall.server.store.DataDirectory}).
 */
public final class SeenRevision {
    static final String FILE = "etcd.json";
    private static final Row<Seen> ROW = new Row<>("seen", Seen.class);

    private final Path file;
    private Seen seen;

    /**
     * @param gateway this gateway's id
     * @param registry the registry's; empty: none was seen yet
     * @param revision of etcd
     */
    record Seen(String gateway, String registry, long revision) {}

    private SeenRevision(Path file, Seen seen) {
        this.file = file;
        this.seen = seen;
    }

    /**
     * Reads the file, or begins one with a new id.
     *
     * @param directory locked by the caller
     * @throws IOException if it cannot be read or written; the message says what to do
     */
    public static SeenRevision in(Path directory, SecureRandom random) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            SeenRevision fresh = new SeenRevision(file, new Seen(RegistryIds.fresh(random), "", 0));
            fresh.write();
            return fresh;
        }
        try {
            String text = Files.readString(file).strip();
            return new SeenRevision(file, Sealed.read(ROW, "", 0, ByteString.copyFromUtf8(text)));
        } catch (IOException e) {
            throw new IOException(
                    file + " is damaged (" + e.getMessage()
                            + "); if etcd was not restored to an earlier moment since, delete it and start again",
                    e);
        }
    }

    /** One that remembers nothing, for tests. */
    static SeenRevision of(String gateway) {
        return new SeenRevision(Path.of(FILE), new Seen(gateway, "", 0));
    }

    /** Returns this gateway's id, the same at each start from this directory. */
    public String gateway() {
        return seen.gateway();
    }

    /**
     * Call it if etcd has no registry: a new one would let clusters be founded again.
     *
     * @throws IOException if this gateway has seen one
     */
    void requireNone(String prefix) throws IOException {
        if (!seen.registry().isEmpty()) {
            throw new IOException(
                    "etcd has no registry under " + prefix + ", and this gateway has seen " + seen.registry()
                            + " there; see whether etcd-endpoints and etcd-prefix are right, and restore etcd if it has lost its"
                            + " data. To begin with an empty registry, delete " + file);
        }
    }

    /** @throws IOException if etcd is at an earlier revision of the same registry than this gateway has seen */
    void require(String registry, long revision) throws IOException {
        if (registry.equals(seen.registry()) && revision < seen.revision()) {
            throw new IOException("etcd holds an older copy of the registry than this gateway has seen (revision "
                    + revision + ", seen: " + seen.revision()
                    + "); if it was restored on purpose, run scripts/adopt-restore once, and start all gateways again");
        }
    }

    /** Keeps a later revision. */
    public synchronized void reached(String registry, long revision) throws IOException {
        if (!registry.equals(seen.registry()) || revision > seen.revision()) {
            seen = new Seen(seen.gateway(), registry, revision);
            write();
        }
    }

    private void write() throws IOException {
        Path fresh = file.resolveSibling(FILE + ".new");
        Files.deleteIfExists(fresh);
        OwnerOnly.createFile(fresh);
        Files.writeString(fresh, Sealed.write(ROW, "", 0, seen).toStringUtf8() + "\n");
        DurableFiles.force(fresh);
        DurableFiles.replace(fresh, file);
    }
}
