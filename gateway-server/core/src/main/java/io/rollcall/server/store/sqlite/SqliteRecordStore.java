package io.rollcall.server.store.sqlite;

import com.google.common.collect.ImmutableMap;
import io.rollcall.records.RecordStore;
import io.rollcall.server.registry.Change;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.RawRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the records, such as accounts, blocked certificates and quota overrides, in the SQLite
 * database {@value #FILE}. The records include password hashes, so they are kept apart from the registry's database,
 * which may be shared with other people for debugging.
 *
 * <p>Each commit is one transaction and is durable when the method returns. Thread-safe; changes are serialized.
 */
public final class SqliteRecordStore implements RecordStore, AutoCloseable {
    /** The name of the database file in the gateway's data directory. */
    static final String FILE = "console.db";

    private static final Logger log = LoggerFactory.getLogger(SqliteRecordStore.class);

    private static final String RECOVERY_ADVICE =
            "restore a backup with 'rollcall-gateway restore --replace'. To start with a newly created administrator and no other accounts, with all"
                    + " certificates unblocked and quotas at their configured values, create an empty file named "
                    + FILE + DatabaseCreation.SUFFIX + " in the data directory";

    private static final Schema SCHEMA = new Schema(List.of(List.of("""
            CREATE TABLE record (
              kind TEXT NOT NULL, key TEXT NOT NULL, json TEXT NOT NULL, PRIMARY KEY (kind, key)
            ) STRICT, WITHOUT ROWID""")));

    private final DatabaseFile file;
    private final Connection connection;

    private SqliteRecordStore(DatabaseFile file, Connection connection) {
        this.file = file;
        this.connection = connection;
    }

    /**
     * Checks that the store has not been lost. Must be called before this start leaves other files in the directory.
     *
     * @param isExpected whether an earlier start has run the console in the directory
     * @throws IOException if the store is expected but missing; the message explains what to do
     */
    static void requireNotLost(Path directory, boolean isExpected) throws IOException {
        DatabaseFile file = fileIn(directory);
        new DatabaseCreation(file).requestUnlessLost(isExpected);
        if (!file.exists() && DatabaseFile.in(directory).exists()) {
            log.warn(
                    "{} has a registry but no {}, so the console starts without earlier accounts, certificate blocks"
                            + " and quota overrides; to keep them, stop the gateway and restore a complete backup",
                    directory,
                    FILE);
        }
    }

    private static DatabaseFile fileIn(Path directory) throws IOException {
        return new DatabaseFile(DatabaseFile.resolve(directory, FILE), RECOVERY_ADVICE);
    }

    /**
     * Opens the store, or creates it if there is none.
     *
     * @param directory the data directory, which the caller must have locked ({@link DataDirectory})
     * @throws IOException if the store cannot be used, is damaged, or was written by a newer gateway; the message
     *     explains what to do
     */
    public static SqliteRecordStore open(Path directory) throws IOException {
        DatabaseFile file = fileIn(directory);
        return new SqliteRecordStore(file, Sqlite.openOrCreate(file, SCHEMA));
    }

    /**
     * Reads the records of all kinds without modifying the database. A gateway may be running.
     *
     * @return empty if the directory has no such database
     * @throws UnusableDatabaseException if the database is damaged or was written by a newer gateway
     */
    public static Optional<List<RawRecord>> readAll(Path directory) throws IOException {
        SqliteLibrary.require();
        DatabaseFile file = fileIn(directory);
        file.inspect();
        if (!file.exists()) {
            return Optional.empty();
        }
        try (Connection connection = Sqlite.connectReadOnly(file)) {
            Sqlite.checkIntegrity(file, connection);
            SCHEMA.requireSupported(connection);
            return Optional.of(Queries.rows(
                    connection,
                    "SELECT kind, key, json FROM record",
                    row -> new RawRecord(row.getString(1), row.getString(2), row.getString(3))));
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    /** Replaces the records of all kinds in one transaction. */
    synchronized void replaceAll(List<RawRecord> records) throws IOException {
        try {
            Sqlite.inTransaction(connection, open -> {
                Queries.execute(open, "DELETE FROM record");
                for (RawRecord record : records) {
                    put(record);
                }
            });
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    /**
     * Returns all records of a kind. The listener is never called, because no other gateway can change this database.
     */
    @Override
    public synchronized Map<String, String> all(Kind kind, Listener listener) throws IOException {
        try {
            return ImmutableMap.copyOf(Queries.rows(
                    connection,
                    "SELECT key, json FROM record WHERE kind = ?",
                    row -> Map.entry(row.getString(1), row.getString(2)),
                    kind.name()));
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    @Override
    public synchronized @Nullable String get(Kind kind, String key) throws IOException {
        try {
            List<String> found =
                    Queries.strings(connection, "SELECT json FROM record WHERE kind = ? AND key = ?", kind.name(), key);
            return found.isEmpty() ? null : found.get(0);
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    /** No record can change between the comparison and the write, because this object is the database's only writer. */
    @Override
    public synchronized boolean commit(List<Change> changes) throws IOException {
        for (Change change : changes) {
            if (!Objects.equals(change.expected(), get(change.kind(), change.key()))) {
                return false;
            }
        }
        try {
            Sqlite.inTransaction(connection, open -> {
                for (Change change : changes) {
                    if (change.isWrite()) {
                        write(change);
                    }
                }
            });
            return true;
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    private void write(Change change) throws SQLException {
        String kind = change.kind().name();
        String json = change.replacement();
        if (json == null) {
            Queries.execute(connection, "DELETE FROM record WHERE kind = ? AND key = ?", kind, change.key());
        } else {
            put(new RawRecord(kind, change.key(), json));
        }
    }

    private void put(RawRecord record) throws SQLException {
        Queries.execute(
                connection,
                "INSERT OR REPLACE INTO record (kind, key, json) VALUES (?, ?, ?)",
                record.kind(),
                record.key(),
                record.json());
    }

    @Override
    public synchronized void close() throws IOException {
        try {
            connection.close();
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }
}
