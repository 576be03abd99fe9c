package io.rollcall.server.store.sqlite;

import io.rollcall.file.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only connection that writes to an SQLite database. The embedded store shares it with the audit log, so that a
 * change and its audit record can be committed in one transaction.
 *
 * <p>After a failure the connection is discarded, and the next transaction opens a new one. Writing therefore resumes
 * as soon as the cause, such as a full disk, is fixed. State that a caller caches for one connection, such as prepared
 * statements, must be rebuilt when the caller receives another connection.
 *
 * <p>Thread-safe. Transactions run one at a time.
 *
 * <p>A damaged or deleted write-ahead log looks like one that ends earlier, so the loss of its changes goes unnoticed.
 */
public final class Database implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Database.class);

    private final DatabaseFile file;
    private final Object fileKey;
    private @Nullable Connection connection;
    private boolean isClosed;

    /**
     * An open handle to SQLite's write-ahead log, or null if there is none. The handle is kept open so that
     * {@link #sync} works even when the process has run out of file descriptors. It stays valid, because SQLite never
     * replaces the log file while the connection is open.
     */
    private volatile @Nullable RandomAccessFile wal;

    Database(DatabaseFile file, Connection connection) throws IOException {
        this.file = file;
        this.fileKey = file.key();
        this.connection = connection;
    }

    /** The statements of a transaction. */
    public interface Work {
        void run(Connection connection) throws SQLException, IOException;
    }

    /**
     * Runs the caller's SQL statements in one transaction. An implementation may add its own statements to that
     * transaction, as the audit log does to write its records.
     */
    public interface Committer {
        void commit(Work work) throws IOException;
    }

    /** Returns the absolute path of the database file. */
    public Path path() {
        return file.path();
    }

    /**
     * Runs the work in one transaction, and returns when the transaction is durable.
     *
     * @throws IOException if the transaction failed; the message explains what to do
     */
    public void commit(Work work) throws IOException {
        use(open -> Sqlite.inTransaction(open, work));
    }

    /** Like {@link #commit}, but the transaction becomes durable only with the next {@code commit} or {@link #sync}. */
    public void commitWithoutSync(Work work) throws IOException {
        use(open -> {
            Queries.execute(open, "PRAGMA synchronous = NORMAL");
            Sqlite.inTransaction(open, work);
            Queries.execute(open, "PRAGMA synchronous = FULL");
        });
    }

    /** Makes all earlier transactions durable. Other threads can commit while this method waits for the disk. */
    public void sync() throws IOException {
        RandomAccessFile open = wal;
        if (open != null) {
            open.getFD().sync();
        } else if (file.hasWal()) {
            DurableFiles.force(file.walPath());
        }
    }

    /** Runs the work on the connection, without starting a transaction. */
    synchronized void use(Work work) throws IOException {
        if (isClosed) {
            throw new IOException(file.path() + " is closed, because the gateway is shutting down");
        }
        boolean isUsable = false;
        try {
            requireSameFile();
            if (connection == null) {
                connection = Sqlite.connect(file);
            }
            work.run(connection);
            isUsable = true;
            openWal();
        } catch (SQLException e) {
            throw Sqlite.failure(file, e);
        } finally {
            if (!isUsable) {
                disconnect();
            }
        }
    }

    /**
     * Fails if the database file was moved, deleted or replaced. Without this check, SQLite would keep writing to the
     * old file, and the changes would be lost at the next restart.
     */
    private void requireSameFile() throws IOException {
        if (!file.exists() || !file.key().equals(fileKey)) {
            throw new IOException(
                    file.path() + " was moved, deleted or replaced while the gateway was running; restart the"
                            + " gateway now. In the future, stop the gateway before you change this file");
        }
    }

    /**
     * Opens the write-ahead log for {@link #sync}, unless it is already open. A failure is only logged, because the
     * caller's transaction has already been committed.
     */
    private void openWal() {
        try {
            if (wal == null && file.hasWal()) {
                wal = new RandomAccessFile(file.walPath().toFile(), "rw");
            }
        } catch (IOException e) {
            log.debug("cannot keep {} open; each sync opens it instead", file.walPath(), e);
        }
    }

    private void disconnect() {
        Connection openConnection = connection;
        RandomAccessFile openWal = wal;
        try (openConnection;
                openWal) {
            wal = null;
            connection = null;
        } catch (SQLException | IOException e) {
            log.warn("could not close the connection to {}", file.path(), e);
        }
    }

    /** Closes the connection. If no reader remains, SQLite merges the write-ahead log, which leaves a single file. */
    @Override
    public synchronized void close() {
        isClosed = true;
        disconnect();
    }
}
