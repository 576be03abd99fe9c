package io.rollcall.server.store.sqlite;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.DurableFiles;
import io.rollcall.server.store.RawRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Replaces the content of a data directory's databases with that of a backup. Each database changes in one transaction,
 * and each method can be repeated after a crash. The caller must have locked the directory.
 */
public final class DatabaseRestore {
    private static final Logger log = LoggerFactory.getLogger(DatabaseRestore.class);

    private final Path directory;
    private final String registryId;

    /** @param registryId the new registry id, which also makes the names of damaged files unique */
    public DatabaseRestore(Path directory, String registryId) {
        this.directory = directory;
        this.registryId = registryId;
    }

    /** Returns whether the directory has a registry or records, even if they are damaged. */
    public static boolean hasDatabases(Path directory) {
        return Stream.of(SqliteStore.FILE, SqliteRecordStore.FILE)
                .anyMatch(name -> Files.exists(directory.resolve(name)));
    }

    /**
     * Verifies the directory's registry without changing it, and returns its id. Returns empty if there is no registry.
     *
     * @throws UnusableDatabaseException if the registry is damaged or was written by a newer version
     */
    public static Optional<String> verifyRegistry(Path directory) throws IOException {
        DatabaseFile file = DatabaseFile.in(directory);
        file.inspect();
        file.requireNotBackup();
        return file.exists()
                ? Optional.of(RegistryCopy.read(file, connection -> {
                    SqliteStore.read(file, connection);
                    return SqliteStore.readId(connection);
                }))
                : Optional.empty();
    }

    /**
     * Replaces the registry, and keeps the audit log that shares its database.
     *
     * @param audit appends the restore's audit record, in the same transaction
     */
    public void replaceRegistry(
            Map<NamespaceName, StoredNamespace> namespaces, Database.Work audit, SecureRandom random)
            throws IOException {
        try {
            if (verifyRegistry(directory).filter(registryId::equals).isPresent()) {
                return;
            }
        } catch (UnusableDatabaseException e) {
            moveAside(SqliteStore.FILE, e);
        }
        // Logging the store's current id would mislead the operator, because that id is about to be replaced.
        try (SqliteStore store = SqliteStore.open(directory, random, Schema.current(), Level.DEBUG)) {
            salvageAuditLog(store.database());
            store.database().commit(connection -> {
                for (String table : Queries.strings(
                        connection,
                        "SELECT quote(name) FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'audit_*'")) {
                    Queries.execute(connection, "DELETE FROM " + table);
                }
                new SqliteSession(connection).fill(namespaces);
                Queries.execute(connection, "INSERT INTO registry (one, id) VALUES (1, ?)", registryId);
                audit.run(connection);
            });
        }
    }

    /** Copies the audit log out of a database that was moved aside. Damage often spares the audit tables. */
    private void salvageAuditLog(Database database) throws IOException {
        DatabaseFile damaged = new DatabaseFile(aside(SqliteStore.FILE));
        if (!damaged.exists()) {
            return;
        }
        database.use(connection -> {
            if (Queries.number(connection, "SELECT count(*) FROM audit_chain") > 0) {
                return; // an interrupted attempt has already copied the log
            }
            try {
                copyAuditTables(damaged, connection);
            } catch (SQLException e) {
                log.warn(
                        "the audit records in {} cannot be copied ({}), so a new audit log begins, and the next start"
                                + " raises the alarm audit_broken",
                        damaged.path(),
                        e.getMessage());
            }
        });
    }

    private static void copyAuditTables(DatabaseFile from, Connection to) throws SQLException, IOException {
        Queries.execute(to, "ATTACH ? AS damaged", from.path().toUri() + "?mode=ro");
        try {
            Sqlite.inTransaction(to, open -> {
                for (String table : List.of("audit_record", "audit_chain")) {
                    Queries.execute(open, "INSERT INTO main." + table + " SELECT * FROM damaged." + table);
                }
            });
        } finally {
            Queries.execute(to, "DETACH damaged");
        }
    }

    /** Replaces the records. */
    public void replaceRecords(List<RawRecord> records) throws IOException {
        try {
            SqliteRecordStore.readAll(directory);
        } catch (UnusableDatabaseException e) {
            moveAside(SqliteRecordStore.FILE, e);
        }
        try (SqliteRecordStore store = SqliteRecordStore.open(directory)) {
            store.replaceAll(records);
        }
    }

    /** Moves the database before its write-ahead log, because the database might seem intact without that log. */
    private void moveAside(String name, UnusableDatabaseException cause) throws IOException {
        for (String suffix : List.of("", "-wal", "-journal")) {
            Path file = directory.resolve(name + suffix);
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                Files.move(file, Path.of(aside(name) + suffix));
                DurableFiles.forceParentDirectory(file);
            }
        }
        Files.deleteIfExists(directory.resolve(name + "-shm"));
        log.warn("{} cannot be used ({}), so it was moved to {}", name, cause.problem(), aside(name));
    }

    /** The name ends with {@code .db}, so that the audit commands accept the file. */
    private Path aside(String name) {
        return directory.resolve("damaged-" + registryId + "-" + name).toAbsolutePath();
    }
}
