package io.rollcall.server.store.audit;

import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.audit.AuditEvent.Kind;
import io.rollcall.server.store.sqlite.Database;
import java.time.Instant;
import java.util.List;

/** Records that a backup was restored. */
public final class RestoreAudit {
    private RestoreAudit() {}

    /** Returns the event. A restore replaces the accounts, so it belongs to their chain, which no client can flood. */
    public static AuditEvent event(RestoreRecord restore, Instant now) {
        return AuditEvent.of(now, Kind.RESTORED)
                .inAccounts()
                .with("restored_at", AuditEvent.format(restore.time()))
                .with("user", restore.user())
                .with("registry", restore.registry())
                .with("backup_time", AuditEvent.format(restore.backupTime()))
                .with("backup_sha256", restore.backupSha256());
    }

    /** Returns the statements that append the event to the log in a restored database. */
    public static Database.Work append(RestoreRecord restore) {
        return connection -> new AuditTables(connection).append(List.of(event(restore, restore.time())));
    }
}
