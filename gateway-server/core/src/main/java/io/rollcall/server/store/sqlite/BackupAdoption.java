package io.rollcall.server.store.sqlite;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.ops.system.OwnerOnly;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.DurableFiles;
import io.rollcall.server.store.RegistryIds;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns a restored backup into this gateway's live store and gives the store a new registry id. This happens before any
 * request is served, in the following steps:
 *
 * <ol>
 * <li>The backup, {@code registry.db}, is copied to {@code registry.db.adopting}.
 * <li>The copy is marked as a live store, given a new registry id and fsynced.
 * <li>The copy is renamed to {@code registry.db}, replacing the backup.
 * </ol>
 *
 * A crash during this process leaves either the unchanged backup or a complete live store.
 *
 * <p>Earlier gateway builds converted the backup in place and recorded the conversion in SQLite's write-ahead log
 * (WAL). If such a gateway was killed before its first checkpoint, the database file is still marked as a backup, but
 * the WAL contains acknowledged changes. This class keeps those changes: if the WAL continues the backup's history, the
 * WAL is checkpointed into the database.
 */
final class BackupAdoption {
    private static final Logger log = LoggerFactory.getLogger(BackupAdoption.class);

    private final DatabaseFile file;
    private final Schema schema;

    /**
     * @param file the database file, which must be {@link DatabaseFile#isBackup a backup} and must not be in use by
     *     another process
     */
    BackupAdoption(DatabaseFile file, Schema schema) {
        this.file = file;
        this.schema = schema;
    }

    /** The content that was read from the database, either including or ignoring the changes in the write-ahead log. */
    private record Content(long applicationId, String registryId, Map<NamespaceName, StoredNamespace> namespaces) {
        static Content read(Connection connection) throws SQLException, IOException {
            return new Content(
                    Queries.number(connection, "PRAGMA application_id"),
                    Queries.strings(connection, "SELECT id FROM registry").get(0),
                    new SqliteReader(connection).read());
        }

        /**
         * Returns whether this content is a continuation of the backup content {@code copy}. To be a continuation, this
         * content must be marked as a live store, have a new registry id, and extend each namespace's history without
         * rewriting that history.
         */
        boolean continues(Content copy) {
            return applicationId == DatabaseFile.LIVE
                    && !registryId.equals(copy.registryId())
                    && copy.namespaces().entrySet().stream().allMatch(before -> {
                        StoredNamespace now = namespaces.get(before.getKey());
                        return now != null && continues(before.getValue(), now);
                    });
        }

        private static boolean continues(StoredNamespace before, StoredNamespace now) {
            long revision = before.state().revision();
            if (now.state().revision() <= revision) {
                return now.equals(before);
            }
            List<LogEntry> backupHistory = before.history();
            List<LogEntry> overlap = now.history().stream()
                    .filter(entry -> entry.revision() <= revision)
                    .toList();
            boolean overlaps = !overlap.isEmpty() || revision == 0;
            return overlaps
                    && overlap.size() <= backupHistory.size()
                    && overlap.equals(
                            backupHistory.subList(backupHistory.size() - overlap.size(), backupHistory.size()));
        }
    }

    /**
     * @throws IOException if the backup is damaged, its WAL belongs to another database, or the disk has no space for a
     *     second copy. In these cases the backup and the WAL are left unchanged.
     */
    void adopt(SecureRandom random) throws SQLException, IOException {
        Content copy = readCopy();
        if (file.hasWal()) {
            Content withLog = readWithLog();
            if (withLog.continues(copy)) {
                checkpointLog();
                return;
            }
            if (!withLog.equals(copy)) {
                throw foreignLog("the changes in the log do not continue the backup's history", null);
            }
            setAside(file.walPath()); // the WAL contains no complete transaction
        }
        setAside(file.rollbackJournal()); // a backup needs no rollback journal
        String id = RegistryIds.newId(random);
        replaceWithLiveStore(id);
        log.info("{} was restored from a backup and now has the registry id {}", file.path(), id);
    }

    private Content readCopy() throws SQLException, IOException {
        try (Connection connection = Sqlite.connectReadOnlyWithoutWal(file)) {
            Sqlite.checkRegistry(file, connection);
            schema.requireSupported(connection);
            try {
                return Content.read(connection);
            } catch (IOException e) {
                throw file.damaged(String.valueOf(e.getMessage()), e);
            }
        }
    }

    private Content readWithLog() throws IOException {
        try (Connection connection = Sqlite.connectReadOnly(file)) {
            Sqlite.checkRegistry(file, connection);
            return Content.read(connection);
        } catch (SQLException | IOException e) {
            throw foreignLog("the backup becomes unreadable when the log is applied", e);
        }
    }

    /**
     * Builds the error for a WAL that belongs to another database. The message advises keeping the WAL, which may
     * hold the only copy of that database's latest changes.
     */
    private IOException foreignLog(String detail, @Nullable Exception cause) {
        return new IOException(
                file.path() + " is a backup, but " + file.walPath().getFileName()
                        + " in the same directory is the write-ahead log of another database (" + detail
                        + "); nothing was changed. Move that log (and the other database, if available) to another"
                        + " directory, and restart the gateway. Do not delete the log, because it may hold the only copy"
                        + " of that database's latest changes",
                cause);
    }

    private void setAside(Path file) throws IOException {
        if (!Files.exists(file) || Files.size(file) == 0) {
            return;
        }
        Path aside = file.resolveSibling(file.getFileName() + ".set-aside");
        for (int next = 2; Files.exists(aside); next++) {
            aside = file.resolveSibling(file.getFileName() + ".set-aside-" + next);
        }
        Files.move(file, aside);
        DurableFiles.forceParentDirectory(aside);
        log.warn(
                "{} is not part of the backup that is being restored, so it was renamed to {}",
                file,
                aside.getFileName());
    }

    private void replaceWithLiveStore(String id) throws SQLException, IOException {
        DatabaseFile adopting =
                new DatabaseFile(file.path().resolveSibling(file.path().getFileName() + ".adopting"));
        try {
            Files.deleteIfExists(adopting.rollbackJournal());
            Files.deleteIfExists(adopting.path());
            OwnerOnly.createFile(adopting.path());
            try (OutputStream copy = Files.newOutputStream(adopting.path())) {
                Files.copy(file.path(), copy);
            }
            try (Connection connection = Sqlite.connectWithoutWal(adopting)) {
                DatabaseFile.mark(connection, id, DatabaseFile.LIVE);
                Sqlite.switchToWal(connection);
            }
            DurableFiles.force(adopting.path());
            DurableFiles.replace(adopting.path(), file.path());
        } catch (FileSystemException e) {
            throw new IOException(
                    file.path() + " is a backup, and the working copy needed to restore it cannot be created ("
                            + e.getReason()
                            + "); make sure that the disk has space for a second copy, and give the gateway's user write access"
                            + " to the directory",
                    e);
        } finally {
            Files.deleteIfExists(adopting.path());
        }
    }

    private void checkpointLog() throws SQLException, IOException {
        try (Connection connection = Sqlite.connect(file)) {
            if (Queries.number(connection, "PRAGMA wal_checkpoint(TRUNCATE)") != 0) {
                throw new IOException(
                        file.path() + " is in use; stop the process that has it open, and restart the gateway");
            }
        }
        log.warn(
                "{} is marked as a backup, but an earlier gateway version has already written to it;"
                        + " the changes that were made since the backup have been kept",
                file.path());
    }
}
