package io.rollcall.server.store.sqlite;

import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.UnfinishedException;
import io.rollcall.text.ShellWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Reads and writes the whole content of an embedded database, for backups and restores. Audit records are never copied,
 * so a restored gateway starts a new audit log. Otherwise, two audit logs would begin with the same records and then
 * diverge.
 */
public final class StoreCopy {
    private StoreCopy() {}

    /**
     * Reads and verifies a database in one transaction, without modifying it. A gateway may be writing to it.
     *
     * @throws IOException if the file is missing, is corrupt, or is not a Rollcall database
     */
    public static StoreContent read(Path from) throws IOException {
        DatabaseFile file = existing(from);
        try (Connection connection = Sqlite.connectReadOnly(file)) {
            Queries.execute(connection, "BEGIN");
            Sqlite.checkRegistry(file, connection);
            Schema.current().requireSupported(connection);
            return new StoreContent(SqliteStore.read(file, connection), SqliteRecordStore.readAll(connection));
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    /** Like {@link #read}, but reads only the records, so that damage to the registry's own rows does not matter. */
    public static List<RawRecord> records(Path from) throws IOException {
        DatabaseFile file = existing(from);
        try (Connection connection = Sqlite.connectReadOnly(file)) {
            Schema.current().requireSupported(connection);
            return SqliteRecordStore.readAll(connection);
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    /** Reads only the id of a database's registry. A gateway may be writing to the database. */
    public static String registryId(Path from) throws IOException {
        DatabaseFile file = existing(from);
        try (Connection connection = Sqlite.connectReadOnly(file)) {
            Sqlite.checkRegistry(file, connection);
            return Queries.strings(connection, "SELECT id FROM registry").getFirst();
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    private static DatabaseFile existing(Path path) throws IOException {
        SqliteLibrary.require();
        if (!Files.exists(path)) {
            new DatabaseCreation(new DatabaseFile(path)).requireNoUnfinishedRestore();
            throw new IOException(path + " does not exist; specify the gateway's data directory");
        }
        DatabaseFile file = new DatabaseFile(path.toRealPath());
        file.inspect();
        return file;
    }

    /**
     * Writes the database of a backup to a new file. The file is marked as a backup, so that a gateway refuses to use
     * it as its store.
     */
    public static void write(StoreContent content, Path to, SecureRandom random) throws IOException {
        SqliteLibrary.require();
        DatabaseFile file = new DatabaseFile(to);
        file.createOwnerOnly();
        try (Connection connection = Sqlite.connectWithoutWal(file)) {
            fill(connection, content);
            DatabaseFile.mark(connection, RegistryIds.newId(random), DatabaseFile.BACKUP);
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    /**
     * Restores a backup by creating the database in a data directory, which the caller must have locked.
     *
     * @param audit appends the first record of the new audit log
     * @return the directory to which the previous store has {@linkplain ReplacedFiles moved}, if there was one
     * @throws UnfinishedException if the restore failed after it may have changed the directory. The operator must then
     *     run the restore again.
     * @throws IOException if the database is a symbolic link, in which case nothing has changed
     */
    public static Optional<Path> restore(
            StoreContent content, Path dataDir, String registryId, Instant now, Database.Work audit)
            throws IOException {
        SqliteLibrary.require();
        Path path = dataDir.resolve(SqliteStore.FILE);
        if (Files.isSymbolicLink(path)) {
            throw new IOException(path + " is a symbolic link; restore into a new data-dir, with --previous "
                    + ShellWords.quote(dataDir));
        }
        DatabaseFile file = DatabaseFile.in(dataDir);
        try {
            Optional<Path> replaced = new ReplacedFiles(dataDir).setAside(now);
            new DatabaseCreation(file).restore(connection -> {
                fill(connection, content);
                Sqlite.inTransaction(connection, audit);
                DatabaseFile.mark(connection, registryId, DatabaseFile.LIVE);
            });
            return replaced;
        } catch (SQLException e) {
            throw UnfinishedException.ofRestore(Sqlite.failure(file, e));
        } catch (IOException e) {
            throw UnfinishedException.ofRestore(e);
        }
    }

    private static void fill(Connection connection, StoreContent content) throws SQLException, IOException {
        Schema.current().upgrade(connection);
        Sqlite.inTransaction(connection, open -> {
            new SqliteSession(open).fill(content.namespaces());
            for (RawRecord record : content.records()) {
                SqliteRecordStore.put(open, record);
            }
        });
    }
}
