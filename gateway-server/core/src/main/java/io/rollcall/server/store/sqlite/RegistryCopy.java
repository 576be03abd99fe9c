package io.rollcall.server.store.sqlite;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.DurableFiles;
import io.rollcall.server.store.RegistryIds;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/**
 * Writes and reads a copy of the registry as a single SQLite file. Such a file is a part of every backup.
 * The copy has no audit records, so restoring it cannot fork the audit log.
 *
 * <p>The file is marked, so that a gateway that finds it as {@code registry.db} refuses it.
 */
public final class RegistryCopy {
    private RegistryCopy() {}

    /**
     * Copies the registry in a data directory, even while a gateway is using it. The file gets its final name
     * only after it is complete and fsynced.
     *
     * @throws IOException if there is no store, or if the backup file already exists or cannot be written
     */
    public static void copy(Path dataDir, Path to) throws IOException {
        SqliteLibrary.require();
        DatabaseFile store = DatabaseFile.in(dataDir);
        if (!Files.exists(store.path())) {
            throw new IOException(store.path() + " does not exist; specify the gateway's data directory");
        }
        store.inspect();
        writeAtomically(to, unfinished -> copy(store, unfinished));
    }

    /**
     * Writes a registry that has been read into memory.
     *
     * @throws IOException if the backup file already exists or cannot be written
     */
    public static void write(Map<NamespaceName, StoredNamespace> namespaces, Path to, SecureRandom random)
            throws IOException {
        SqliteLibrary.require();
        writeAtomically(to, unfinished -> {
            try (Connection connection = Sqlite.connectWithoutWal(unfinished)) {
                Schema.current().upgrade(connection);
                Sqlite.inTransaction(connection, open -> new SqliteSession(open).fill(namespaces));
                // Write the registry id last, so that an unfinished file cannot be restored.
                DatabaseFile.mark(connection, RegistryIds.newId(random), DatabaseFile.BACKUP);
            }
        });
    }

    /**
     * Reads and verifies a copy, or the store of a stopped gateway.
     *
     * @throws IOException if the file is missing, is corrupt, or is not a Rollcall database
     */
    public static Map<NamespaceName, StoredNamespace> read(Path from) throws IOException {
        DatabaseFile file = new DatabaseFile(from.toRealPath());
        return read(file, connection -> SqliteStore.read(file, connection));
    }

    interface Query<T> {
        T run(Connection connection) throws SQLException, IOException;
    }

    /** Checks a database that no gateway is using, and runs a query on it without modifying it. */
    static <T> T read(DatabaseFile file, Query<T> query) throws IOException {
        SqliteLibrary.require();
        file.inspect();
        try (Connection connection =
                file.hasWal() ? Sqlite.connectReadOnly(file) : Sqlite.connectReadOnlyWithoutWal(file)) {
            Sqlite.checkRegistry(file, connection);
            Schema.current().requireSupported(connection);
            return query.run(connection);
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    private interface DatabaseWriter {
        void writeTo(DatabaseFile unfinished) throws SQLException, IOException;
    }

    /** Writes to a temporary file, and renames that file after it is complete and fsynced. */
    private static void writeAtomically(Path to, DatabaseWriter writer) throws IOException {
        DatabaseFile unfinished = new DatabaseFile(to.resolveSibling(to.getFileName() + ".unfinished"));
        try {
            if (Files.exists(to)) {
                throw new FileAlreadyExistsException(to.toString());
            }
            Files.deleteIfExists(unfinished.path());
            unfinished.createOwnerOnly(); // SQLite accepts an existing file if it is empty
            writer.writeTo(unfinished);
            DurableFiles.force(unfinished.path());
            Files.move(unfinished.path(), to);
            DurableFiles.forceParentDirectory(to);
        } catch (SQLException e) {
            throw Sqlite.failure(unfinished, e);
        } catch (FileAlreadyExistsException e) {
            throw new IOException(to + " already exists; specify another file", e);
        }
    }

    private static void copy(DatabaseFile store, DatabaseFile unfinished) throws SQLException, IOException {
        // The writable connection is closed last, because only such a connection removes SQLite's working files.
        try (Connection original = Sqlite.connect(store)) {
            Sqlite.checkRegistry(store, original);
            // Open the copy without a write-ahead log, so that the backup remains a single file.
            try (Connection copy = Sqlite.connectWithoutWal(unfinished)) {
                Queries.execute(copy, "ATTACH ? AS original", store.path().toUri() + "?mode=ro");
                Sqlite.inTransaction(copy, RegistryCopy::copyTables);
            } catch (SQLException e) {
                throw Sqlite.failure(unfinished, e);
            }
        } catch (SQLException e) {
            throw Sqlite.failure(store, e);
        }
    }

    /** Copies the schema and the registry's rows. VACUUM INTO would also copy the much larger audit log. */
    private static void copyTables(Connection copy) throws SQLException {
        String schema = " FROM original.sqlite_schema WHERE ";
        for (String create : Queries.strings(copy, "SELECT sql" + schema + "sql IS NOT NULL ORDER BY rowid")) {
            Queries.execute(copy, create);
        }
        for (String table :
                Queries.strings(copy, "SELECT quote(name)" + schema + "type = 'table' AND name NOT GLOB 'audit_*'")) {
            Queries.execute(copy, "INSERT INTO main." + table + " SELECT * FROM original." + table);
        }
        Queries.execute(copy, "PRAGMA user_version = " + Queries.number(copy, "PRAGMA original.user_version"));
        Queries.execute(copy, "PRAGMA application_id = " + DatabaseFile.BACKUP);
    }
}
