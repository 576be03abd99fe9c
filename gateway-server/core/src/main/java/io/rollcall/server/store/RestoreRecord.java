package io.rollcall.server.store;

import java.time.Instant;

/**
 * Describes a restore for the audit log. The names of the components are stored, so they must not change.
 *
 * @param registry the new registry id
 * @param previousRegistry the id of the replaced registry, or an empty string if there was no readable registry
 * @param user the operating system user who ran the restore
 * @param backupTime the time at which the backup was made
 * @param backupSha256 the SHA-256 hash of the backup file, in hex
 */
public record RestoreRecord(
        String registry, String previousRegistry, Instant time, String user, Instant backupTime, String backupSha256) {
    public static final Row<RestoreRecord> ROW = Row.acrossVersions("restore", RestoreRecord.class);
}
