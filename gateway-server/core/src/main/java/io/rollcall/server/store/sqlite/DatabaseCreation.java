package io.rollcall.server.store.sqlite;

import io.rollcall.server.store.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Creates a database in such a way that a lost database can be distinguished from one that is yet to be created (D3).
 *
 * <p>A new database is built under a temporary name, such as {@code registry.db.create}, and is renamed when it is
 * complete. An empty or incomplete file under the final name is therefore always damaged. The temporary file also
 * records that a new database is wanted: a first start that crashed leaves the file behind, and an operator creates it
 * to give up a lost database. The rename consumes that request.
 */
final class DatabaseCreation {
    static final String SUFFIX = ".create";

    private final DatabaseFile file;
    private final DatabaseFile unfinished;

    DatabaseCreation(DatabaseFile file) {
        this.file = file;
        this.unfinished = new DatabaseFile(Path.of(file.path() + SUFFIX));
    }

    /** Writes the initial content of a database. */
    interface Initializer {
        void initialize(Connection connection) throws SQLException, IOException;
    }

    /**
     * Requests a new database if there is none and the data directory is unused.
     *
     * @param isExpected whether other files show that the database has existed
     * @throws IOException if an expected database is missing, and no new one has been requested
     */
    void requestUnlessLost(boolean isExpected) throws IOException {
        file.inspect();
        if (file.exists() || unfinished.exists()) {
            return;
        }
        if (isExpected) {
            throw file.missing();
        }
        unfinished.createOwnerOnly();
        DurableFiles.forceParentDirectory(unfinished.path());
    }

    /** Creates the database unless it exists, and returns whether it was created. */
    boolean createIfMissing(Initializer initializer) throws SQLException, IOException {
        file.inspect();
        if (file.exists()) {
            // A leftover request must not apply if the database is lost later.
            Files.deleteIfExists(unfinished.path());
            return false;
        }
        // Empty the file instead of deleting it, so that the request survives another crash.
        unfinished.createOwnerOnly();
        Files.write(unfinished.path(), new byte[0]);
        Files.deleteIfExists(unfinished.rollbackJournal());
        try (Connection connection = Sqlite.connectWithoutWal(unfinished)) {
            initializer.initialize(connection);
            Sqlite.switchToWal(connection);
        }
        DurableFiles.force(unfinished.path());
        DurableFiles.replace(unfinished.path(), file.path());
        return true;
    }
}
