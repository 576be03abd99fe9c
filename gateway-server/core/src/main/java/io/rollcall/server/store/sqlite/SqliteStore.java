package io.rollcall.server.store.sqlite;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.sqlite.SqliteReader.Namespaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Stores the registry in an SQLite database, {@value #FILE}. Each batch of changes is written in one transaction, and
 * is durable when {@link #commit} returns (write-ahead log, {@code synchronous=FULL}).
 *
 * <p>A commit writes its rows through a {@link SqliteSession}. The database also holds the audit log, which adds its
 * records to the same transaction. The gateway reads the registry from the database only at startup, and then serves it
 * from memory.
 *
 * <p>SQLite suits a registry that is small, must survive a crash, and should be readable with a standard tool. SQLite
 * detects malformed pages but not altered values, so each row has a checksum. Otherwise, a flipped bit could silently
 * change a term.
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
    private final Database database;
    private final String registryId;
    private final long branch;
    private Database.Committer committer;
    private SqliteSession session;
    private Map<NamespaceName, String> damaged = Map.of();

    /**
     * The namespaces that the integrity check at startup has already read, kept so that {@link #load} need not read
     * them again. The check reads them only if a write-ahead log was left behind, as after a crash. Null if the check
     * did not read them, if {@link #load} has already returned them, or if a commit has made them stale.
     */
    private @Nullable Namespaces preloaded;

    private SqliteStore(DatabaseFile file, Connection connection, long branch, @Nullable Namespaces preloaded)
            throws SQLException, IOException {
        this.file = file;
        this.database = new Database(file, connection);
        this.registryId = Queries.strings(connection, "SELECT id FROM registry").getFirst();
        this.session = new SqliteSession(connection);
        this.branch = branch;
        this.committer = database::commit;
        this.preloaded = preloaded;
    }

    /**
     * Throws if the registry's database is missing although a gateway has used the data directory before, so that a
     * lost store is not silently replaced by an empty one (D3). An existing audit log is the evidence of earlier use,
     * so call this method before the audit log is opened.
     *
     * @throws IOException if the store has been lost, or its restore is unfinished; the message explains what to do
     */
    public static void requireNotLost(Path directory) throws IOException {
        new DatabaseCreation(DatabaseFile.in(directory)).requestUnlessLost(AuditDatabase.wasStartedIn(directory));
    }

    /**
     * Opens the store, or creates it if there is none.
     *
     * @param directory the data directory, which the caller must have locked ({@link DataDirectory})
     * @throws IOException if the store cannot be used, is damaged, or was written by a newer gateway. The store is left
     *     unchanged, and the message explains what to do.
     */
    public static SqliteStore open(Path directory, SecureRandom random) throws IOException {
        return open(directory, random, Schema.current(), Level.INFO);
    }

    /** @param level the level at which the registry id is logged */
    static SqliteStore open(Path directory, SecureRandom random, Schema schema, Level level) throws IOException {
        SqliteLibrary.require();
        DatabaseFile file = DatabaseFile.in(directory);
        try {
            boolean isNew = new DatabaseCreation(file).createIfMissing(created -> {
                schema.upgrade(created);
                DatabaseFile.mark(created, RegistryIds.newId(random), DatabaseFile.LIVE);
            });
            file.createOwnerOnly();
            file.requireNotBackup();
            Namespaces preloaded = isNew ? null : checkIntegrity(file, schema);
            Connection connection = Sqlite.connect(file);
            try {
                schema.upgrade(connection);
                SqliteStore store = new SqliteStore(file, connection, RegistryIds.newBranch(random), preloaded);
                String action = isNew ? "created" : "opened";
                log.atLevel(level).log("{} the store {} with registry id {}", action, file.path(), store.registryId);
                return store;
            } catch (SQLException | IOException | RuntimeException | Error e) {
                try (connection) { // A failure to close must not hide the first failure.
                    throw e;
                }
            }
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        }
    }

    /** Returns the store's database, which the audit log and the record store share. It is thread-safe. */
    public Database database() {
        return database;
    }

    /**
     * Lets {@code newCommitter} run the transaction of each later commit, so that the audit log can add its records to
     * that transaction. The committer must write to {@link #database}.
     */
    public void commitThrough(Database.Committer newCommitter) {
        committer = newCommitter;
    }

    /**
     * Checks the database without modifying it. The connection is read-only, because closing a writable connection
     * would checkpoint the write-ahead log into a database that may be corrupt. After a partial restore, that log may
     * even belong to another database.
     *
     * @return all namespaces, or null if the check did not need to read them
     */
    private static @Nullable Namespaces checkIntegrity(DatabaseFile file, Schema schema)
            throws SQLException, IOException {
        try (Connection connection = Sqlite.connectReadOnly(file)) {
            Sqlite.checkRegistry(file, connection);
            schema.requireSupported(connection);
            // If a write-ahead log (WAL) exists, read and verify every row. The WAL could belong to a different
            // database, for example if someone replaced only the database file. SQLite would then combine the two into
            // corrupt data.
            Namespaces namespaces = file.hasWal() ? readEach(file, connection) : null;
            if (namespaces != null && !namespaces.damaged().isEmpty()) {
                requireDamagedWithoutWal(file, namespaces.damaged());
            }
            return namespaces;
        }
    }

    /**
     * Throws if the given namespaces appear damaged only because of the write-ahead log (WAL). This method reads the
     * database again while ignoring the WAL. If one of the namespaces is intact in that second read, the WAL belongs to
     * another database, so the whole store is refused.
     */
    private static void requireDamagedWithoutWal(DatabaseFile file, Map<NamespaceName, String> damaged)
            throws SQLException, IOException {
        try (Connection connection = Sqlite.connectReadOnlyWithoutWal(file)) {
            Map<NamespaceName, String> inFile = readEach(file, connection).damaged();
            for (Map.Entry<NamespaceName, String> problem : damaged.entrySet()) {
                if (!inFile.containsKey(problem.getKey())) {
                    throw file.damaged(problem.getValue());
                }
            }
        }
    }

    private static Namespaces readEach(DatabaseFile file, Connection connection) throws SQLException, IOException {
        try {
            return new SqliteReader(connection).readEach();
        } catch (IOException e) {
            throw file.damaged(String.valueOf(e.getMessage()), e);
        }
    }

    /** Reads all namespaces, and throws if any of them is damaged. */
    static Map<NamespaceName, StoredNamespace> read(DatabaseFile file, Connection connection)
            throws SQLException, IOException {
        Namespaces namespaces = readEach(file, connection);
        if (!namespaces.damaged().isEmpty()) {
            throw file.damaged(namespaces.damaged().values().iterator().next());
        }
        return namespaces.intact();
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
        if (preloaded == null) {
            database.use(connection -> preloaded = readEach(file, connection));
        }
        Namespaces loaded = Objects.requireNonNull(preloaded);
        preloaded = null;
        damaged = loaded.damaged();
        return loaded.intact();
    }

    @Override
    public Map<NamespaceName, String> damaged() {
        return damaged;
    }

    @Override
    public void commit(List<NamespaceChanges> batch) throws IOException {
        preloaded = null;
        committer.commit(connection -> session(connection).write(batch));
    }

    @Override
    public void forget(NamespaceName namespace) throws IOException {
        preloaded = null;
        database.commit(connection -> session(connection).forget(namespace));
    }

    @Override
    public void probe() throws IOException {
        // Files.getFileStore needs the file's mount point, and fails in a chroot whose root is not one (JDK 25).
        // File.getUsableSpace needs none, but returns 0 for a missing file. The commit below reports that case.
        long freeBytes = file.path().toFile().getUsableSpace();
        if (freeBytes < MIN_FREE_BYTES && Files.exists(file.path())) {
            throw new IOException(
                    file.path() + " is on a full disk (" + freeBytes + " bytes free); make more disk space available");
        }
        // This statement writes a page, but changes no data.
        database.commit(connection -> Queries.execute(connection, "UPDATE registry SET id = id"));
    }

    private SqliteSession session(Connection connection) throws SQLException {
        if (!Objects.equals(session.connection(), connection)) {
            session = new SqliteSession(connection);
        }
        return session;
    }

    /** Closes the store and checkpoints the write-ahead log, which leaves a single file. */
    @Override
    public void close() {
        database.close();
    }
}
