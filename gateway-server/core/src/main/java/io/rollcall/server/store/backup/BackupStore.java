package io.rollcall.server.store.backup;

import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A store that is backed up or restored. Not thread-safe. */
interface BackupStore extends Closeable {
    /** Describes the store in messages. */
    String name();

    String registryId() throws IOException;

    /** Reads and verifies the whole store. This is safe while gateways are using the store. */
    StoreContent read() throws IOException;

    /** Reads only the records, and returns none if the store does not exist. Gateways may be using the store. */
    List<RawRecord> records() throws IOException;

    /**
     * Writes a backup's content into this store. An etcd prefix must be unused, or hold only the remains of an
     * interrupted restore. The caller must have locked the data directory.
     *
     * @return the directory to which the store's previous files have moved, if there were any
     * @throws io.rollcall.server.store.UnfinishedException if the restore failed after it may have changed the store.
     *     The operator must then run the restore again.
     */
    Optional<Path> restore(StoreContent content, RestoreRecord record) throws IOException;
}
