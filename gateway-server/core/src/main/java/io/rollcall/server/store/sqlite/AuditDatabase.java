package io.rollcall.server.store.sqlite;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Opens the SQLite database that holds the audit log. If the gateway stores its registry in SQLite, the audit log
 * shares the registry's database. Otherwise, the audit log has its own database, {@value #FILE}, which contains only
 * the audit tables.
 */
public final class AuditDatabase {
    /** The name of the separate audit database in the gateway's data directory. */
    public static final String FILE = "audit.db";

    /** The name of the file in the data directory that identifies the audit log's database and latest checkpoint. */
    public static final String HEAD_FILE = "audit.head";

    /** The name of the file in the data directory that holds how much of the log was written to standard output. */
    public static final String STREAM_POSITION_FILE = "audit-stdout.position";

    private AuditDatabase() {}

    /**
     * Returns whether a gateway has ever written an audit log in the data directory, regardless of where that gateway
     * stored its registry.
     */
    public static boolean wasStartedIn(Path directory) {
        return Files.exists(directory.resolve(HEAD_FILE)) || Files.isRegularFile(directory.resolve(FILE));
    }

    /**
     * Opens {@value #FILE}, or creates it if there is none.
     *
     * @param directory the data directory, which the caller must have locked ({@code DataDirectory})
     * @throws IOException if the database cannot be used, is damaged, or was written by a newer gateway; the message
     *     explains what to do
     */
    public static Database open(Path directory) throws IOException {
        DatabaseFile file = new DatabaseFile(
                DatabaseFile.resolve(directory, FILE), "restart the gateway, which then starts a new audit log");
        Connection connection = Sqlite.openOrCreate(file, Schema.ofAuditLog());
        return new Database(file, connection);
    }

    /**
     * Opens a read-only connection to a database that holds an audit log, which is either {@value #FILE} or the
     * registry's database. A gateway may be writing to the database concurrently.
     */
    public static Connection connectReadOnly(Path path) throws SQLException, IOException {
        SqliteLibrary.require();
        return Sqlite.connectReadOnly(new DatabaseFile(path.toRealPath()));
    }
}
