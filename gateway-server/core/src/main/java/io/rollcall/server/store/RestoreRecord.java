package io.rollcall.server.store;

import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * The restore that created a store. The names of the components are stored, so they must not change.
 *
 * @param registry the new registry id
 * @param user the operating system user who ran the restore
 * @param backupTime the time at which the backup was made
 * @param backupSha256 the SHA-256 hash of the backup file, in hex
 */
public record RestoreRecord(String registry, Instant time, String user, Instant backupTime, String backupSha256) {
    private static final String KEY = "latest";

    /** Returns empty if the store was not created by a restore. */
    public static Optional<RestoreRecord> find(RecordStore store) throws IOException {
        String json = store.get(RecordStore.Kind.RESTORE, KEY);
        return json == null
                ? Optional.empty()
                : Optional.of(StoredRecords.fromJson(RecordStore.Kind.RESTORE, json, RestoreRecord.class));
    }

    public RawRecord toRaw() {
        return new RawRecord(RecordStore.Kind.RESTORE.name(), KEY, StoredRecords.toJson(this));
    }
}
