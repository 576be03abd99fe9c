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
 * Writes a consistent backup of the store, even while a gateway is using it. The backup has no audit records,
 * so a restored backup cannot fork the audit log.
 *
 * <p>The file is marked as a backup, so the first gateway that opens it assigns a new registry id. A new id is needed
 * because the restored registry reuses revision numbers. The original registry may already have used those numbers for
 * other changes.
 */
public final class Backup {
    private Backup() {}

    /**
     * Writes a backup of the store in a data directory. The file gets its final name only after it is complete and
     * fsynced.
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
     * Writes a backup of a registry that was read from another store, such as etcd.
     *
     * @throws IOException if the backup file already exists or cannot be written
     */
    public static void write(Map<NamespaceName, StoredNamespace> namespaces, Path to, SecureRandom random)
            throws IOException {
        SqliteLibrary.require();
        writeAtomically(to, unfinished -> {
            try (Connection connection = Sqlite.connectWithoutWal(unfinished)) {
                Schema.current().upgrade(connection);
                new SqliteSession(connection).fill(namespaces);
                // Write the registry id last, so that an unfinished file cannot be restored.
                DatabaseFile.mark(connection, RegistryIds.newId(random), DatabaseFile.BACKUP);
            }
        });
    }

    /**
     * Reads a backup, or the store of a stopped gateway.
     *
     * @throws IOException if the file is missing, is corrupt, or is not a Rollcall database
     */
    public static Map<NamespaceName, StoredNamespace> read(Path from) throws IOException {
        SqliteLibrary.require();
        DatabaseFile file = new DatabaseFile(from);
        if (!Files.exists(from)) {
            throw new IOException(from + " does not exist; specify a file created by rollcall-gateway backup");
        }
        file.inspect();
        try (Connection connection =
                file.hasWal() ? Sqlite.connectReadOnly(file) : Sqlite.connectReadOnlyWithoutWal(file)) {
            Sqlite.checkRegistry(file, connection);
            Schema.current().requireSupported(connection);
            return new SqliteReader(connection).read();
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
                Sqlite.inTransaction(copy, Backup::copyTables);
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
        // The first gateway that opens a file with this mark assigns a new registry id.
        Queries.execute(copy, "PRAGMA application_id = " + DatabaseFile.BACKUP);
    }
}
