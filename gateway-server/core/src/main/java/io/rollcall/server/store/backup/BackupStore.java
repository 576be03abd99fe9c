package io.rollcall.server.store.backup;

import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import java.io.Closeable;
import java.io.IOException;

/** A store that is backed up or restored. Not thread-safe. */
interface BackupStore extends Closeable {
    /** Describes the store in messages. */
    String name();

    String registryId() throws IOException;

    /** Reads and verifies the whole store. Gateways may be running. */
    StoreContent read() throws IOException;

    /**
     * Fills an unused store, or one whose restore is unfinished. The caller must have locked the data directory.
     *
     * @throws io.rollcall.server.store.UnfinishedException if the restore has begun, and must be repeated
     */
    void restore(StoreContent content, RestoreRecord record) throws IOException;
}
