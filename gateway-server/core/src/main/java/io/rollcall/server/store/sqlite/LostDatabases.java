package io.rollcall.server.store.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects that a database is missing from a data directory that has been used (D3). A new registry would let clusters
 * bootstrap again, and a new console database would unblock certificates and create another administrator.
 */
public final class LostDatabases {
    private LostDatabases() {}

    /**
     * Must be called before the audit log is opened, because the audit log shows that the directory has been used.
     *
     * @param hasRegistry whether the registry is stored in the directory, rather than in memory
     * @throws IOException if a database has been lost; the message explains what to do
     */
    public static void requireNone(Path directory, boolean hasRegistry) throws IOException {
        boolean hasAuditLog = Files.exists(directory.resolve(AuditDatabase.HEAD_FILE))
                || Files.isRegularFile(directory.resolve(AuditDatabase.FILE));
        if (hasRegistry) {
            SqliteStore.requireNotLost(directory, hasAuditLog);
        }
        SqliteRecordStore.requireNotLost(directory, hasAuditLog);
    }
}
