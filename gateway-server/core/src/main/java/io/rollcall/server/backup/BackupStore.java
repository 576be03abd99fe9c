package io.rollcall.server.backup;

import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A store that is backed up or restored. Not thread-safe. */
interface BackupStore extends Closeable {
    /**
     * The data that a restore would replace.
     *
     * @param registry the registry id, or an empty string if there is no readable registry
     * @param records the console's records, or empty if they are missing or unreadable
     */
    record Existing(String registry, Optional<List<RawRecord>> records) {}

    /** Describes the store in messages. */
    String name();

    /** Reads and verifies the whole store. Gateways may be running. */
    StoreContent read() throws IOException;

    /**
     * Completes an interrupted restore, and then returns the store's data, or empty if the store is unused. The caller
     * must have locked the data directory.
     *
     * @throws IOException if a gateway is running, or the store cannot be accessed. Damaged data is not an error.
     */
    Optional<Existing> prepareRestore() throws IOException;

    /**
     * Atomically replaces the store's data and the metrics token. If the backup has no token, the existing one is kept.
     *
     * @throws io.rollcall.server.store.UnfinishedException if the restore may have taken effect despite the failure
     */
    void restore(BackupContent backup, RestoreRecord record) throws IOException;
}
