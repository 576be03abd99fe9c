package io.rollcall.server.store;

import io.rollcall.adminui.ConsoleStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the console's records in an SQLite database of their own, {@value #FILE}: copies of the registry go to more
 * people than passwords may.
 *
 * <p>Each change is a transaction; once it returns, it is on disk. Thread-safe; one change at a time.
 */
public final class SqliteConsoleStore implements ConsoleStore, AutoCloseable {
    /** The database's name in the gateway's directory. */
    static final String FILE = "console.db";

    private static final String ANEW =
            "start again: the console then has a new first administrator alone, no certificate"
                    + " is blocked, and quotas are as configured";

    private static final Schema SCHEMA = new Schema(List.of(List.of("""
            CREATE TABLE record (
              kind TEXT NOT NULL, key TEXT NOT NULL, json TEXT NOT NULL, PRIMARY KEY (kind, key)
            ) STRICT, WITHOUT ROWID""")));

    private final DatabaseFile file;
    private final Connection connection;

    private SqliteConsoleStore(DatabaseFile file, Connection connection) {
        this.file = file;
        this.connection = connection;
    }

    /**
     * Opens the store, or creates it if there is none.
     *
     * @param directory locked by the caller ({@link DataDirectory})
     * @throws IOException if it cannot be used, is damaged, or was written by a newer program; the message says what to
     *     do
     */
    public static SqliteConsoleStore open(Path directory) throws IOException {
        SqliteLibrary.require();
        Path path = directory.resolve(FILE).toAbsolutePath();
        DatabaseFile file = new DatabaseFile(Files.exists(path) ? path.toRealPath() : path, ANEW);
        file.inspect();
        boolean isNew = !file.isFilled();
        file.makeForOwnerOnly();
        try {
            if (!isNew) {
                requireSound(file);
            }
            Connection connection = Sqlite.connect(file);
            try {
                SCHEMA.upgrade(connection);
                return new SqliteConsoleStore(file, connection);
            } catch (SQLException | IOException | RuntimeException | Error e) {
                Sqlite.close(connection, e);
                throw e;
            }
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    /** Checks without changing anything. */
    private static void requireSound(DatabaseFile file) throws SQLException, IOException {
        try (Connection connection = Sqlite.connectToLook(file)) {
            Sqlite.requireSound(file, connection);
            SCHEMA.requireKnown(connection);
        }
    }

    /** Never calls the listener: a data directory serves one gateway ({@link DataDirectory}). */
    @Override
    public synchronized Map<String, String> all(Kind kind, Listener listener) throws IOException {
        try (PreparedStatement query = connection.prepareStatement("SELECT key, json FROM record WHERE kind = ?")) {
            query.setString(1, kind.name());
            Map<String, String> found = new HashMap<>();
            try (ResultSet row = query.executeQuery()) {
                while (row.next()) {
                    found.put(row.getString(1), row.getString(2));
                }
            }
            return found;
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    @Override
    public void put(Kind kind, String key, String json) throws IOException {
        change("INSERT OR REPLACE INTO record (kind, key, json) VALUES (?, ?, ?)", kind.name(), key, json);
    }

    @Override
    public void remove(Kind kind, String key) throws IOException {
        change("DELETE FROM record WHERE kind = ? AND key = ?", kind.name(), key);
    }

    private synchronized void change(String sql, String... values) throws IOException {
        try (PreparedStatement change = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                change.setString(i + 1, values[i]);
            }
            change.executeUpdate();
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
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
