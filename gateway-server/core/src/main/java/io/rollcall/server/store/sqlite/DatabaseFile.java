package io.rollcall.server.store.sqlite;

import io.rollcall.server.base.system.FileFailure;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.store.StorageFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An SQLite database file. Inspects the file's 100-byte header (<a
 * href="https://www.sqlite.org/fileformat2.html#the_database_header">SQLite file format §1.3</a>) before SQLite opens
 * and possibly modifies the file.
 *
 * @param recoveryAdvice the instructions for the operator that are included in the error message if the file is
 *     corrupt or missing
 */
record DatabaseFile(Path path, String recoveryAdvice) {
    /**
     * The value of SQLite's "application ID" header field that marks a database as a gateway's live store. It spells
     * "Roll" in ASCII.
     */
    static final int LIVE = 0x526F6C6C;

    /**
     * The value of SQLite's "application ID" header field that marks a database as part of a backup. It spells "Copy"
     * in ASCII.
     */
    static final int BACKUP = 0x436F7079;

    private static final byte[] MAGIC = "SQLite format 3\0".getBytes(StandardCharsets.US_ASCII);
    private static final int USER_VERSION_OFFSET = 60;
    private static final int APPLICATION_ID_OFFSET = 68;
    private static final int HEADER_BYTES = 100;

    DatabaseFile(Path path) {
        this(
                path,
                "restore a backup into a new data directory with 'rollcall-gateway restore'. To start with an empty"
                        + " store instead, which has no accounts or certificate blocks and in which every cluster is"
                        + " bootstrapped again, create an empty file named " + SqliteStore.FILE
                        + DatabaseCreation.SUFFIX
                        + " in the data directory, as the gateway's user");
    }

    /** Returns the registry's database in a gateway's data directory. */
    static DatabaseFile in(Path directory) throws IOException {
        return new DatabaseFile(resolve(directory, SqliteStore.FILE));
    }

    /** Returns the absolute path of a database. Symbolic links are resolved, as SQLite resolves them. */
    static Path resolve(Path directory, String name) throws IOException {
        Path path = directory.resolve(name).toAbsolutePath();
        return Files.exists(path) ? path.toRealPath() : path;
    }

    /**
     * Writes the registry ID, and the application ID that distinguishes a live store from a backup, in one transaction.
     *
     * @param applicationId {@link #LIVE} or {@link #BACKUP}
     */
    static void mark(Connection connection, String registryId, int applicationId) throws SQLException, IOException {
        Sqlite.inTransaction(connection, open -> {
            Queries.execute(open, "INSERT OR REPLACE INTO registry (one, id) VALUES (1, ?)", registryId);
            Queries.execute(open, "PRAGMA application_id = " + applicationId);
        });
    }

    /**
     * Returns the path of SQLite's write-ahead log (WAL). If a process was killed, the WAL may contain committed
     * changes, so the WAL must be kept with the database file.
     */
    Path walPath() {
        return path.resolveSibling(path.getFileName() + "-wal");
    }

    /**
     * Returns the path of SQLite's rollback journal, which holds the original pages while a database is not yet in WAL
     * mode.
     */
    Path rollbackJournal() {
        return path.resolveSibling(path.getFileName() + "-journal");
    }

    /** Returns whether the WAL may contain changes that are not in the database file. */
    boolean hasWal() throws IOException {
        return isNonEmpty(walPath());
    }

    boolean isInReadOnlyDirectory() {
        return !Files.isWritable(Objects.requireNonNull(path.getParent()));
    }

    boolean exists() {
        return Files.exists(path);
    }

    private static boolean isNonEmpty(Path file) throws IOException {
        return Files.exists(file) && Files.size(file) > 0;
    }

    /**
     * Refuses a database that was extracted from a backup by hand. It must go through a restore, which assigns a new
     * registry ID, so that watchers notice that the history has changed (W1).
     */
    void requireNotBackup() throws IOException {
        if (headerField(APPLICATION_ID_OFFSET) == BACKUP) {
            throw new UnusableDatabaseException(
                    path + " is part of a backup; pass the whole backup to 'rollcall-gateway restore'",
                    "it is part of a backup",
                    null);
        }
    }

    /** Throws if a schema version is older than the first release's. Version 0 is a database without tables. */
    void requireReleasedSchema(long version) throws IOException {
        if (version > 0 && version < StorageFormat.SQLITE.oldest()) {
            throw new IOException(path + " has schema version " + version + ", but the oldest released version is "
                    + StorageFormat.SQLITE.oldest() + "; nothing was changed. Use a new data-dir");
        }
    }

    /**
     * Returns the integer at the given offset in the database's header, or 0 if the file has no readable SQLite header.
     */
    private int headerField(int offset) throws IOException {
        byte[] header = Files.isRegularFile(path) && Files.isReadable(path) ? header() : new byte[0];
        return isSqlite(header) ? ByteBuffer.wrap(header).getInt(offset) : 0;
    }

    private static boolean isSqlite(byte[] header) {
        return header.length == HEADER_BYTES && Arrays.equals(header, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    }

    /**
     * Creates the database file if it is missing. The new file is empty and accessible only to its owner. SQLite
     * applies the same permissions to auxiliary files, such as the write-ahead log.
     *
     * @throws IOException if the file cannot be created; the message explains what to do
     */
    void createOwnerOnly() throws IOException {
        try {
            OwnerOnly.createFile(path);
            for (String suffix : List.of("-wal", "-shm", "-journal")) {
                OwnerOnly.restrict(path.resolveSibling(path.getFileName() + suffix));
            }
        } catch (FileSystemException e) {
            String remedy = "check that the disk has free space and that the gateway's user can write to the directory";
            throw new IOException(path + " " + FileFailure.describe("cannot be created", e, remedy), e);
        }
    }

    /**
     * Returns the JDBC URL. The path is URI-encoded, so that the driver does not interpret characters such as
     * {@code ?}.
     */
    String url() {
        return "jdbc:sqlite:" + path.toUri();
    }

    /** Returns a key, such as the inode number, that identifies the file regardless of the file's name. */
    Object key() throws IOException {
        Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        return key == null ? path : key;
    }

    /**
     * Checks the file's header without using SQLite, and refuses a file that cannot be a Rollcall database.
     *
     * @throws IOException if the file is refused; the message explains what to do
     */
    void inspect() throws IOException {
        if (Files.isDirectory(path)) {
            throw new IOException(path + " is a directory, but must be a database file; move that directory away");
        }
        if (!isNonEmpty(path) && hasWal()) {
            String problem =
                    "is missing or empty, but its write-ahead log " + walPath().getFileName() + " exists";
            throw new UnusableDatabaseException(
                    path + " " + problem + "; restore the database file, or restore a backup into a new data directory",
                    "it " + problem,
                    null);
        }
        if (!exists()) {
            if (Files.isSymbolicLink(path)) {
                throw new IOException(path + " is a symbolic link to a file that does not exist; restore that file");
            }
            return;
        }
        if (!isNonEmpty(path)) {
            // SQLite would treat an empty file as a new database.
            throw damaged("it is empty, possibly because copying it was interrupted");
        }
        byte[] header = header();
        if (!isSqlite(header)) {
            throw damaged("it has no SQLite header");
        }
        int application = ByteBuffer.wrap(header).getInt(APPLICATION_ID_OFFSET);
        if (application != LIVE && application != BACKUP && application != 0) {
            throw new IOException(path + " is another program's database; use a different --data-dir");
        }
        requireReleasedSchema(ByteBuffer.wrap(header).getInt(USER_VERSION_OFFSET));
    }

    IOException missing(String evidence) {
        return new IOException(path + " is missing, but " + evidence + "; check that its disk is mounted, and check"
                + " the settings data-dir and store. If the store is lost, " + recoveryAdvice);
    }

    IOException damaged(String detail) {
        return damaged(detail, null);
    }

    IOException damaged(String detail, @Nullable Exception cause) {
        return new UnusableDatabaseException(
                path + " is damaged (" + detail
                        + "); nothing was changed. Move this file to another directory together with "
                        + walPath().getFileName()
                        + ", keep both files for later recovery, and " + recoveryAdvice,
                detail,
                cause);
    }

    private byte[] header() throws IOException {
        try (InputStream file = Files.newInputStream(path)) {
            return file.readNBytes(HEADER_BYTES);
        }
    }
}
