package io.rollcall.server.store.sqlite;

import com.google.common.collect.ImmutableMap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.records.RecordStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Stores records, such as accounts and join tokens, in the embedded database. The registry and the audit log write
 * through the same connection, so the three never compete for SQLite's write lock.
 *
 * <p>Each commit is one transaction and is durable when the method returns. Thread-safe; changes are serialized.
 *
 * @param database the database of a {@link SqliteStore}, which {@link #close} closes
 */
public record SqliteRecordStore(Database database) implements RecordStore, AutoCloseable {

    /**
     * Opens or creates the SQLite database like {@link SqliteStore#open}, but uses it only as a {@link RecordStore}.
     * This is for a gateway that keeps its registry in memory.
     */
    public static SqliteRecordStore open(Path directory) throws IOException {
        // Log the registry ID only at debug level. The registry in this database is unused, so its ID would mislead a
        // reader of the log.
        SqliteStore store = SqliteStore.open(directory, new SecureRandom(), Schema.current(), Level.DEBUG);
        return new SqliteRecordStore(store.database());
    }

    /** The listener is never called, because no other gateway can change this database. */
    @Override
    public Map<String, String> all(Kind kind, Listener listener) throws IOException {
        return select("kind = ?", kind.name());
    }

    @Override
    public @Nullable String get(Kind kind, String key) throws IOException {
        return select("kind = ? AND key = ?", kind.name(), key).get(key);
    }

    private Map<String, String> select(String condition, Object... parameters) throws IOException {
        ImmutableMap.Builder<String, String> found = ImmutableMap.builder();
        database.use(connection -> found.putAll(Queries.rows(
                connection,
                "SELECT key, json FROM record WHERE " + condition,
                row -> Map.entry(row.getString(1), row.getString(2)),
                parameters)));
        return found.buildOrThrow();
    }

    /**
     * Compares each record with its expected value, and then writes the changes. No record can change between these two
     * steps, because this method is synchronized and nothing else writes to the records table.
     */
    @Override
    public synchronized boolean commit(List<Change> changes) throws IOException {
        for (Change change : changes) {
            if (!Objects.equals(change.expected(), get(change.kind(), change.key()))) {
                return false;
            }
        }
        database.commit(connection -> {
            for (Change change : changes) {
                if (change.isWrite()) {
                    write(connection, change);
                }
            }
        });
        return true;
    }

    private static void write(Connection connection, Change change) throws SQLException {
        String kind = change.kind().name();
        String json = change.replacement();
        if (json == null) {
            Queries.execute(connection, "DELETE FROM record WHERE kind = ? AND key = ?", kind, change.key());
        } else {
            put(connection, new RawRecord(kind, change.key(), json));
        }
    }

    static void put(Connection connection, RawRecord record) throws SQLException {
        String sql = "INSERT OR REPLACE INTO record (kind, key, json) VALUES (?, ?, ?)";
        Queries.execute(connection, sql, record.kind(), record.key(), record.json());
    }

    static List<RawRecord> readAll(Connection connection) throws SQLException {
        return Queries.rows(
                connection,
                "SELECT kind, key, json FROM record",
                row -> new RawRecord(row.getString(1), row.getString(2), row.getString(3)));
    }

    @Override
    public void close() {
        database.close();
    }
}
