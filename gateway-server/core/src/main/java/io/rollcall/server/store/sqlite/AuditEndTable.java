package io.rollcall.server.store.sqlite;

import io.rollcall.server.registry.AuditEnd;
import io.rollcall.server.registry.AuditEnd.Lines;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the most recent part (the tail) of the audit log with each commit. The tail has two parts: the sequence number
 * and hash of the last audit line, which together are called the "head", and the lines that have not yet been fsynced
 * to the audit log file.
 *
 * <p>Each row is tagged with the registry id, and rows whose tag differs from the database's current registry id are
 * ignored. A restored backup gets a new registry id and therefore does not inherit the audit log tail of the original
 * store.
 *
 * <p>An instance belongs to one connection and is discarded with that connection after a failed transaction.
 */
final class AuditEndTable {
    private static final String JOIN_CURRENT_REGISTRY = " JOIN registry ON registry.id = registry ";

    private final PreparedStatement putHead;
    private final PreparedStatement putLines;
    private final PreparedStatement deleteSynced;
    /**
     * Whether this instance has written to the database. The first write deletes all audit lines that an earlier
     * connection stored. The file offsets recorded for those lines cannot be trusted, because the audit log file may
     * have been truncated since the lines were stored.
     */
    private boolean hasWritten;

    private @Nullable Lines oldest;
    private @Nullable Lines newest;

    AuditEndTable(Connection connection) throws SQLException {
        putHead = connection.prepareStatement(
                "INSERT OR REPLACE INTO audit_head (one, registry, head) SELECT 1, id, ? FROM registry");
        putLines = connection.prepareStatement("INSERT OR REPLACE INTO audit_lines (file, position, registry, text)"
                + " SELECT ?, ?, id, ? FROM registry");
        deleteSynced = connection.prepareStatement("DELETE FROM audit_lines WHERE (file, position) < (?, ?)");
    }

    /** @param connection a connection to a database of any schema version */
    static AuditEnd read(Connection connection) throws SQLException {
        String head = "";
        List<Lines> unforced = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            if (hasTable("audit_head", connection)) {
                try (ResultSet row = statement.executeQuery("SELECT head FROM audit_head" + JOIN_CURRENT_REGISTRY)) {
                    head = row.next() ? row.getString(1) : "";
                }
            }
            if (hasTable("audit_lines", connection)) {
                try (ResultSet row = statement.executeQuery("SELECT file, position, text FROM audit_lines"
                        + JOIN_CURRENT_REGISTRY + "ORDER BY file, position")) {
                    while (row.next()) {
                        unforced.add(new Lines(row.getLong(1), row.getLong(2), row.getString(3)));
                    }
                }
            }
        }
        return new AuditEnd(head, unforced);
    }

    /** @param connection a connection to a database of the current schema version */
    static boolean hasLines(Connection connection) throws SQLException {
        return Sqlite.queryInt(connection, "SELECT EXISTS (SELECT 1 FROM audit_lines)") > 0;
    }

    /** Securely deletes the audit lines from a backup, so that copies of the backup do not disclose them. */
    static void erase(Connection connection) throws SQLException {
        if (hasTable("audit_lines", connection)) {
            try (Statement statement = connection.createStatement()) {
                statement.execute("PRAGMA secure_delete = ON");
                statement.executeUpdate("DELETE FROM audit_lines");
            }
        }
    }

    private static boolean hasTable(String table, Connection connection) throws SQLException {
        return Sqlite.queryInt(connection, "SELECT count(*) FROM sqlite_master WHERE name = '" + table + "'") > 0;
    }

    /**
     * Updates the stored tail of the audit log, writing only the lines added since the previous call. Must run in the
     * transaction that commits the registry changes.
     */
    void write(AuditEnd end) throws SQLException {
        putHead.setString(1, end.head());
        putHead.executeUpdate();
        List<Lines> unforced = end.unforced();
        Lines first = unforced.isEmpty() ? null : unforced.get(0);
        if (first == null || !hasWritten) {
            dropBefore(Long.MAX_VALUE, 0);
        } else if (!first.equals(oldest)) {
            dropBefore(first.file(), first.position());
        }
        hasWritten = true;
        int alreadyStored = newest == null ? 0 : unforced.lastIndexOf(newest) + 1;
        for (Lines lines : unforced.subList(alreadyStored, unforced.size())) {
            putLines.setLong(1, lines.file());
            putLines.setLong(2, lines.position());
            putLines.setString(3, lines.text());
            putLines.executeUpdate();
            newest = lines;
        }
        oldest = first;
    }

    private void dropBefore(long file, long position) throws SQLException {
        deleteSynced.setLong(1, file);
        deleteSynced.setLong(2, position);
        deleteSynced.executeUpdate();
    }
}
