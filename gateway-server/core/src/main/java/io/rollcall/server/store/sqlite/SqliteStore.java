package io.rollcall.server.store.sqlite;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.AuditEnd;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.RegistryIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the registry in an SQLite database, {@value #FILE}. Each batch is one transaction and is durable when
 * {@link #commit} returns (write-ahead log, {@code synchronous=FULL}).
 *
 * <p>A commit first checks that the database file has not been moved or replaced, and then writes its rows through a
 * {@link SqliteSession}. A failed session is discarded and the next commit opens a new one, so the store recovers as
 * soon as the cause, such as a full disk, is fixed. The database is read only at startup, because the registry is
 * served from memory.
 *
 * <p>Not thread-safe: only one thread may use the store at a time.
 */
public final class SqliteStore implements RegistryStore {
    /** The name of the database file in the gateway's data directory. */
    public static final String FILE = "registry.db";

    private static final Logger log = LoggerFactory.getLogger(SqliteStore.class);

    /**
     * The free disk space that {@link #probe} requires before it reports the store as writable. With less space, the
     * probe could succeed although the next commit would fail.
     */
    private static final long MIN_FREE_BYTES = 256 << 10;

    private final DatabaseFile file;
    private final Object fileKey;
    private final String registryId;
    private final long branch;
    private final Supplier<AuditEnd> auditEnd;
    private @Nullable SqliteSession session;

    /**
     * A cached result for {@link #load}. After a crash, the integrity check reads all namespaces, and keeping them here
     * avoids a second read. Null if the check did not read them, if {@link #load} has already returned them, or if a
     * commit has made them stale.
     */
    private @Nullable Map<NamespaceName, StoredNamespace> preloaded;

    private SqliteStore(
            DatabaseFile file,
            SqliteSession session,
            String registryId,
            long branch,
            Supplier<AuditEnd> auditEnd,
            @Nullable Map<NamespaceName, StoredNamespace> preloaded)
            throws IOException {
        this.file = file;
        this.fileKey = file.key();
        this.session = session;
        this.registryId = registryId;
        this.branch = branch;
        this.auditEnd = auditEnd;
        this.preloaded = preloaded;
    }

    /**
     * Checks that the store has not been lost. Must be called before this start leaves other files in the directory.
     *
     * @param hasAuditLog whether an earlier start has left an audit log in the directory
     * @throws IOException if the store is missing from a directory that has been used; the message explains what to do
     */
    static void requireNotLost(Path directory, boolean hasAuditLog) throws IOException {
        new DatabaseCreation(DatabaseFile.in(directory))
                .requestUnlessLost(hasAuditLog || Files.exists(directory.resolve(SqliteConsoleStore.FILE)));
    }

    /**
     * Opens the store, or creates it if there is none.
     *
     * @param directory the data directory, which the caller must have locked ({@link DataDirectory})
     * @throws IOException if the store cannot be used, is damaged, or was written by a newer gateway. The store is left
     *     unchanged, and the message explains what to do.
     */
    public static SqliteStore open(Path directory, SecureRandom random) throws IOException {
        return open(directory, random, () -> AuditEnd.NONE);
    }

    /**
     * Like {@link #open(Path, SecureRandom)}, but also stores the tail of the audit log.
     *
     * @param auditEnd supplies the tail of the audit log. The supplier is called for each commit, after the audit lines
     *     of that commit have been written.
     */
    public static SqliteStore open(Path directory, SecureRandom random, Supplier<AuditEnd> auditEnd)
            throws IOException {
        return open(directory, random, Schema.current(), auditEnd);
    }

    static SqliteStore open(Path directory, SecureRandom random, Schema schema) throws IOException {
        return open(directory, random, schema, () -> AuditEnd.NONE);
    }

    private static SqliteStore open(Path directory, SecureRandom random, Schema schema, Supplier<AuditEnd> auditEnd)
            throws IOException {
        SqliteLibrary.require();
        DatabaseFile file = DatabaseFile.in(directory);
        try {
            boolean isNew = new DatabaseCreation(file).createIfMissing(created -> {
                schema.upgrade(created);
                registryId(created, random);
            });
            file.createOwnerOnly();
            if (file.isBackup()) {
                new BackupAdoption(file, schema).adopt(random);
            }
            Map<NamespaceName, StoredNamespace> preloaded = isNew ? null : checkIntegrity(file, schema);
            Connection connection = Sqlite.connect(file);
            try {
                int version = schema.upgrade(connection);
                String registryId = registryId(connection, random);
                SqliteSession session = new SqliteSession(connection);
                if (version < Schema.WITH_BRANCHES) {
                    session.assignInitialBranches(random);
                    preloaded = null; // the migration above has made the preloaded namespaces stale
                }
                session.deleteSyncedAuditLines(auditEnd.get());
                log.info("{} the store {} with registry id {}", isNew ? "created" : "opened", file.path(), registryId);
                return new SqliteStore(file, session, registryId, RegistryIds.newBranch(random), auditEnd, preloaded);
            } catch (SQLException | IOException | RuntimeException | Error e) {
                Sqlite.close(connection, e);
                throw e;
            }
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    /**
     * Returns the audit log tail stored in the given directory, or {@link AuditEnd#NONE} if there is no store. Does not
     * modify the store.
     *
     * @param directory the data directory, which the caller must have locked
     * @throws IOException under the same conditions as {@link #open}
     */
    public static AuditEnd auditEnd(Path directory) throws IOException {
        SqliteLibrary.require();
        DatabaseFile file = DatabaseFile.in(directory);
        file.inspect();
        if (!file.exists()) {
            return AuditEnd.NONE;
        }
        try (Connection connection = Sqlite.connectReadOnly(file)) {
            return Sqlite.queryInt(connection, "PRAGMA application_id") == DatabaseFile.LIVE
                    ? AuditEndTable.read(connection)
                    : AuditEnd.NONE; // a backup contains no audit log tail
        } catch (SQLException e) {
            // Fail instead of returning NONE. The store may hold audit lines that must be restored to the log file
            // before new lines are appended.
            throw Sqlite.failure(file, e);
        }
    }

    /**
     * Checks the database without modifying it. The connection is read-only, because closing a writable connection
     * would checkpoint the write-ahead log into a database that may be corrupt.
     *
     * @return all namespaces, or null if the check did not need to read them
     */
    private static @Nullable Map<NamespaceName, StoredNamespace> checkIntegrity(DatabaseFile file, Schema schema)
            throws SQLException, IOException {
        try (Connection connection = Sqlite.connectReadOnly(file)) {
            Sqlite.checkRegistry(file, connection);
            schema.requireSupported(connection);
            // If a write-ahead log (WAL) exists, read and verify every row. This detects a WAL that was left behind by
            // a different database.
            return file.hasWal() ? read(file, connection) : null;
        }
    }

    private static Map<NamespaceName, StoredNamespace> read(DatabaseFile file, Connection connection)
            throws SQLException, IOException {
        try {
            return new SqliteReader(connection).read();
        } catch (IOException e) {
            throw file.damaged(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the registry id. If the store is new, an id is generated and stored first. */
    private static String registryId(Connection connection, SecureRandom random) throws SQLException, IOException {
        if (Sqlite.queryInt(connection, "PRAGMA application_id") != DatabaseFile.LIVE) {
            Sqlite.inTransaction(connection, statement -> DatabaseFile.markLive(statement, RegistryIds.newId(random)));
        }
        return Sqlite.queryString(connection, "SELECT id FROM registry");
    }

    @Override
    public String registryId() {
        return registryId;
    }

    @Override
    public long branch(int slot) {
        return branch;
    }

    @Override
    public Map<NamespaceName, StoredNamespace> load() throws IOException {
        Map<NamespaceName, StoredNamespace> cached = preloaded;
        preloaded = null;
        try {
            return cached != null ? cached : read(file, session().connection());
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    @Override
    public void commit(List<NamespaceChanges> batch) throws IOException {
        preloaded = null;
        AuditEnd end = auditEnd.get();
        attempt(usable -> usable.commit(batch, end));
    }

    @Override
    public void probe() throws IOException {
        long freeBytes = Files.getFileStore(file.path()).getUsableSpace();
        if (freeBytes < MIN_FREE_BYTES) {
            throw new IOException(
                    file.path() + " is on a full disk (" + freeBytes + " bytes free); make more disk space available");
        }
        attempt(SqliteSession::probe);
    }

    private interface Attempt {
        void run(SqliteSession session) throws SQLException, IOException;
    }

    private void attempt(Attempt attempt) throws IOException {
        try {
            requireSameFile();
            attempt.run(session());
        } catch (SQLException e) {
            dropSession();
            throw Sqlite.failure(file, e);
        } catch (IOException | RuntimeException | Error e) {
            dropSession();
            throw e;
        }
    }

    /**
     * Fails if the database file was moved, deleted or replaced. Without this check, SQLite would keep writing to the
     * old file, and the changes would be lost at the next restart.
     */
    private void requireSameFile() throws IOException {
        if (!Files.exists(file.path()) || !file.key().equals(fileKey)) {
            throw new IOException(
                    file.path() + " was moved, deleted or replaced while the gateway was running; restart the"
                            + " gateway now. In the future, stop the gateway before you change this file");
        }
    }

    private SqliteSession session() throws SQLException {
        SqliteSession usable = session;
        if (usable == null) {
            usable = new SqliteSession(Sqlite.connect(file));
            session = usable;
        }
        return usable;
    }

    private void dropSession() {
        SqliteSession failed = session;
        session = null;
        if (failed != null) {
            try {
                failed.close();
            } catch (SQLException e) {
                log.warn("could not close a failed connection to {}", file.path(), e);
            }
        }
    }

    /** Closes the store and checkpoints the write-ahead log, which leaves a single file. */
    @Override
    public void close() {
        dropSession();
    }
}
