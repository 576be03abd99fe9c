package io.rollcall.server.store.audit;

import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.sqlite.Database;
import java.time.Instant;
import java.util.List;

/**
 * Records in the audit log that a backup was restored, or that an operator ran {@code adopt-restore} to accept an etcd
 * that was restored from a snapshot.
 */
public final class RestoreAudit {
    private RestoreAudit() {}

    /**
     * Returns the audit event that records a restore. The audit log consists of several hash chains. This event goes
     * into the chain for account changes, because a restore replaces the accounts. Tenants cannot add events to that
     * chain, so they cannot flood it to have this event deleted early.
     */
    public static AuditEvent event(RestoreRecord restore, List<RawRecord> records, Instant now) {
        long revoked = records.stream().filter(RawRecord::isRevokedByRestore).count();
        return AuditEvent.of(now, Kind.RESTORED)
                .inAccounts()
                .with("restored_at", AuditEvent.format(restore.time()))
                .with("user", restore.user())
                .with("registry", restore.registry())
                .with("revoked_join_tokens", revoked)
                .with("backup_time", restore.backupSha256().isEmpty() ? "" : AuditEvent.format(restore.backupTime()))
                .with("backup_sha256", restore.backupSha256());
    }

    /** Returns the SQL statements that record a restore in the audit log of the newly restored database. */
    public static Database.Work append(RestoreRecord restore, List<RawRecord> records) {
        return connection -> new AuditTables(connection).append(List.of(event(restore, records, restore.time())));
    }
}
