package io.rollcall.server.store.sqlite;

import io.rollcall.server.base.system.OpenFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Opens SQLite connections and translates SQLite errors into messages for operators. */
final class Sqlite {
    private static final int BUSY_MILLIS = 5_000;
    private static final int MAX_IDLE_WAL_BYTES = 16 << 20;

    /**
     * The largest database size at which the integrity check at startup reads all tables. For a larger database, the
     * check skips the audit records, because reading them would delay the startup.
     */
    private static final int MAX_FULLY_CHECKED_BYTES = 64 << 20;

    private static final int PRIMARY_CODE = 0xff;

    private Sqlite() {}

    /**
     * Opens a connection on which each commit is durable by the time the commit call returns. The caller must begin and
     * commit transactions explicitly.
     */
    static Connection connect(DatabaseFile file) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.WAL);
        // Disable generated keys, because the driver would run an extra query after each INSERT to fetch them.
        config.setGetGeneratedKeys(false);
        config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
        config.setBusyTimeout(BUSY_MILLIS);
        config.setJournalSizeLimit(MAX_IDLE_WAL_BYTES);
        return config.createConnection(file.url());
    }

    /**
     * Opens a database, and upgrades its schema. A missing database is created first. An existing database is first
     * checked through a read-only connection, so that a damaged one is not modified.
     *
     * @throws IOException if the database cannot be used, is damaged, or was written by a newer gateway
     */
    static Connection openOrCreate(DatabaseFile file, Schema schema) throws IOException {
        SqliteLibrary.require();
        try {
            boolean isNew = new DatabaseCreation(file).createIfMissing(schema::upgrade);
            file.createOwnerOnly();
            if (!isNew) {
                try (Connection readOnly = connectReadOnly(file)) {
                    checkIntegrity(file, readOnly);
                    schema.requireSupported(readOnly);
                }
            }
            Connection connection = connect(file);
            try {
                schema.upgrade(connection);
                return connection;
            } catch (SQLException | IOException | RuntimeException | Error e) {
                try (connection) { // A failure to close must not hide the first failure.
                    throw e;
                }
            }
        } catch (SQLException e) {
            throw failure(file, e);
        }
    }

    /**
     * Opens a read-only connection. Neither using nor closing the connection modifies the database or its write-ahead
     * log (WAL).
     */
    static Connection connectReadOnly(DatabaseFile file) throws SQLException {
        // SQLite creates working files even for a reader, which fails in a read-only directory. A database that has no
        // WAL is not in use, so it can be opened as immutable instead, which needs no such files.
        boolean isReadOnlyCopy = !Files.exists(file.walPath()) && file.isInReadOnlyDirectory();
        return isReadOnlyCopy ? connectReadOnlyWithoutWal(file) : readOnly(file.url());
    }

    /** Like {@link #connectReadOnly}, but ignores the content of the WAL. */
    static Connection connectReadOnlyWithoutWal(DatabaseFile file) throws SQLException {
        return readOnly(file.url() + "?immutable=1");
    }

    private static Connection readOnly(String url) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setReadOnly(true);
        config.setBusyTimeout(BUSY_MILLIS);
        return config.createConnection(url);
    }

    /**
     * Opens a connection without a WAL, so that the database remains a single file. No other process may be using the
     * database.
     */
    static Connection connectWithoutWal(DatabaseFile file) throws SQLException {
        SQLiteConfig config = new SQLiteConfig();
        config.setJournalMode(SQLiteConfig.JournalMode.DELETE);
        config.setSynchronous(SQLiteConfig.SynchronousMode.FULL);
        return config.createConnection(file.url());
    }

    /**
     * Switches a newly built database to write-ahead log (WAL) mode. Call this method while the file still has its
     * temporary name. SQLite writes a rollback journal during the switch, and a crash can leave that journal behind. If
     * the file already had its final name, the next startup would fail, because it checks the database through a
     * read-only connection, which cannot roll the journal back.
     */
    static void switchToWal(Connection connection) throws SQLException {
        Queries.execute(connection, "PRAGMA journal_mode = WAL");
    }

    /**
     * Runs statements in one transaction. BEGIN and COMMIT are issued explicitly, because the driver's own transaction
     * handling would hold the database lock between transactions.
     */
    static void inTransaction(Connection connection, Database.Work work) throws SQLException, IOException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("BEGIN IMMEDIATE");
            try {
                work.run(connection);
                statement.execute("COMMIT");
            } catch (SQLException | IOException | RuntimeException e) {
                rollBack(statement, e);
                throw e;
            }
        }
    }

    private static void rollBack(Statement statement, Exception failure) {
        try {
            statement.execute("ROLLBACK");
        } catch (SQLException e) {
            // A failed ROLLBACK must not hide the original error. After some errors, SQLite has already rolled back the
            // transaction, so the ROLLBACK fails because no transaction is active.
            failure.addSuppressed(e);
        }
    }

    /** @throws IOException if the database is corrupt or has no tables; the message explains what to do */
    static void checkIntegrity(DatabaseFile file, Connection connection) throws SQLException, IOException {
        long bytes = Queries.number(connection, "PRAGMA page_count") * Queries.number(connection, "PRAGMA page_size");
        // SQLite's quick_check accepts either a maximum number of errors or a table name. For a small database, pass 1,
        // which checks everything and stops at the first error. For a large one, check each table except the audit
        // records.
        List<String> arguments = bytes <= MAX_FULLY_CHECKED_BYTES
                ? List.of("1")
                : Queries.strings(
                        connection,
                        "SELECT quote(name) FROM sqlite_schema WHERE type = 'table' AND name != 'audit_record'");
        for (String argument : arguments) {
            String result = Queries.strings(connection, "PRAGMA quick_check(" + argument + ")")
                    .getFirst();
            if (!"ok".equals(result)) {
                throw file.damaged(result);
            }
        }
        long version = Queries.number(connection, "PRAGMA user_version");
        // Check the schema version as SQLite reports it. The version in the file's header can be outdated, because the
        // latest change may be only in the write-ahead log.
        file.requireReleasedSchema(version);
        if (version == 0) {
            throw file.damaged("it has no Rollcall tables");
        }
    }

    /**
     * Like {@link #checkIntegrity}, but also checks that the database contains a registry ID. A database without one
     * was not written completely.
     */
    static void checkRegistry(DatabaseFile file, Connection connection) throws SQLException, IOException {
        checkIntegrity(file, connection);
        if (Queries.number(connection, "SELECT count(*) FROM registry") == 0) {
            throw file.damaged("it has no registry id, possibly because writing it was interrupted");
        }
    }

    /**
     * @param file the database in use
     * @return an exception whose message explains the error and what to do
     */
    static IOException failure(DatabaseFile file, SQLException e) {
        if (OpenFiles.areExhausted()) {
            return failure(file, "cannot be opened: " + OpenFiles.EXHAUSTED_MESSAGE + "; " + OpenFiles.REMEDY, e);
        }
        SQLiteErrorCode result =
                e instanceof SQLiteException sqlite ? sqlite.getResultCode() : SQLiteErrorCode.UNKNOWN_ERROR;
        if (result == SQLiteErrorCode.SQLITE_IOERR_SHORT_READ) {
            return file.damaged("it is truncated in the middle of a page", e);
        }
        if (String.valueOf(e.getMessage()).contains("no such table")) { // SQLite has no result code for this error
            return file.damaged(String.valueOf(e.getMessage()), e);
        }
        return switch (SQLiteErrorCode.getErrorCode(result.code & PRIMARY_CODE)) {
            case SQLITE_CORRUPT, SQLITE_NOTADB -> file.damaged(String.valueOf(e.getMessage()), e);
            case SQLITE_FULL -> failure(file, "is on a full disk; make more disk space available", e);
            case SQLITE_READONLY, SQLITE_CANTOPEN ->
                failure(
                        file,
                        "cannot be opened for writing; give the gateway's user write access to the file and its directory."
                                + " If the disk is read-only, copy the whole directory to another disk, and use the copy",
                        e);
            case SQLITE_IOERR -> failure(file, "cannot be read or written; check the disk", e);
            default -> failure(file, "cannot be used", e);
        };
    }

    private static IOException failure(DatabaseFile file, String problem, SQLException e) {
        return new IOException(file.path() + " " + problem + " (" + e.getMessage() + ")", e);
    }
}
