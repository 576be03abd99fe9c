package io.rollcall.server.store;

import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Optional;

/**
 * Describes the most recent restore of this store, either from a backup or from an etcd snapshot that an operator has
 * accepted with {@code rollcall-gateway adopt-restore}. The names of the components are stored as JSON field names, so
 * they must not change.
 *
 * <p>A restored registry assigns revisions that the original has already used for other changes. It therefore gets a
 * new id, so that a watcher that resumes with the old id receives a snapshot instead of a wrong view.
 *
 * @param registry the new registry id
 * @param user the operating system user who ran the restore
 * @param backupTime the time at which the backup was made, or {@link Instant#EPOCH} for a snapshot
 * @param backupSha256 the SHA-256 hash of the backup file in hex, or empty for a snapshot
 */
public record RestoreRecord(String registry, Instant time, String user, Instant backupTime, String backupSha256) {
    /**
     * The revocation reason of join tokens that were revoked by a restore. Stored tokens are recognized by this text,
     * so it must not change.
     */
    public static final String REVOCATION_REASON = "revoked automatically by a restore";

    private static final String KEY = "latest";

    /**
     * Creates the record of a restore that the current operating system user is running. Generates a new registry id.
     */
    public static RestoreRecord of(SecureRandom random, Instant now, Instant backupTime, String backupSha256) {
        String user = System.getProperty("user.name", "");
        return new RestoreRecord(RegistryIds.newId(random), now, user, backupTime, backupSha256);
    }

    /** Returns the store's most recent restore, or empty if the store has never been restored. */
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
