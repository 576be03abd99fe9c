package io.rollcall.server.store.audit;

import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.sqlite.Database;
import java.time.Instant;
import java.util.List;

/** Records that a backup was restored, or that an etcd snapshot was adopted. */
public final class RestoreAudit {
    private RestoreAudit() {}

    /**
     * Returns the audit event that records a restore. A restore replaces the accounts, so the event goes into the hash
     * chain for account changes. Tenants cannot add to that chain, so a flood of their events cannot cause this event
     * to be deleted early.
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
