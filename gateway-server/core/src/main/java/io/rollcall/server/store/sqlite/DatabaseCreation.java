package io.rollcall.server.store.sqlite;

import io.rollcall.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Creates a database in such a way that a lost database can be distinguished from one that is yet to be created (D3).
 *
 * <p>A new database is built under a temporary name, such as {@code registry.db.create}, and is renamed when it is
 * complete. An empty or incomplete file under the final name is therefore always damaged.
 *
 * <p>If the database is missing from a data directory that has been used before, or although the configuration
 * {@linkplain ExpectedStore expects} it, the gateway creates a new one only if the temporary file exists. If the
 * gateway's first start crashes, that file remains, so the next start tries again. An operator who has lost the
 * database, and wants to start with an empty one, creates the file by hand. The rename removes the file, so it permits
 * only one new database. A setting could stay in the configuration by mistake, and would then replace the next lost
 * database too.
 *
 * <p>A restore builds the database under another temporary name, {@code registry.db.restore}. While that file exists,
 * no empty database is created.
 */
final class DatabaseCreation {
    static final String SUFFIX = ".create";

    private final DatabaseFile file;
    private final DatabaseFile unfinished;
    private final DatabaseFile restoring;

    DatabaseCreation(DatabaseFile file) {
        this.file = file;
        this.unfinished = new DatabaseFile(Path.of(file.path() + SUFFIX));
        this.restoring = new DatabaseFile(Path.of(file.path() + ".restore"));
    }

    /**
     * Checks that the database has not been lost. If the data directory has never had a database, this method creates
     * the temporary file ({@code .create}) whose existence permits the gateway to create one.
     *
     * @param isExpected whether other files show that the database has existed
     * @throws IOException if a restore is unfinished, or if {@code isExpected} is true but neither the database nor the
     *     temporary file exists
     */
    void requestUnlessLost(boolean isExpected) throws IOException {
        requireNoUnfinishedRestore();
        file.inspect();
        if (isExpected) {
            requirePresent("a gateway has used this data directory before");
        } else if (isAbsent()) {
            unfinished.createOwnerOnly();
            DurableFiles.forceParentDirectory(unfinished.path());
        }
    }

    /**
     * Throws unless the database exists, or the temporary file permits a new one.
     *
     * @param evidence a clause that says why the database should exist
     */
    void requirePresent(String evidence) throws IOException {
        if (isAbsent()) {
            // An unfinished restore or a leftover write-ahead log has its own advice.
            requireNoUnfinishedRestore();
            file.inspect();
            throw file.missing(evidence);
        }
    }

    private boolean isAbsent() {
        return !unfinished.exists() && !file.exists();
    }

    /** Creates the database unless it exists, and returns whether it was created. */
    boolean createIfMissing(Database.Work initializer) throws SQLException, IOException {
        file.inspect();
        if (file.exists()) {
            // The database exists, so delete any leftover ".create" file. That file permits the gateway to create a new
            // database. If it remained and the database were lost later, an empty database would silently replace the
            // lost one.
            Files.deleteIfExists(unfinished.path());
            return false;
        }
        build(unfinished, initializer);
        return true;
    }

    boolean isRestoring() {
        return restoring.exists();
    }

    /** Keeps gateways out of the data directory until {@link #restore} has finished. */
    void beginRestore() throws IOException {
        restoring.createOwnerOnly();
        DurableFiles.forceParentDirectory(restoring.path());
    }

    void requireNoUnfinishedRestore() throws IOException {
        if (isRestoring()) {
            throw new IOException("a restore into " + file.path().getParent()
                    + " has not finished; run 'rollcall-gateway restore' again if it was interrupted");
        }
    }

    /**
     * Creates the database for a restore, with the content that {@code initializer} writes. The database must not exist
     * yet. If an interrupted restore has left a partial file, that file is overwritten.
     */
    void restore(Database.Work initializer) throws SQLException, IOException {
        build(restoring, initializer);
    }

    private void build(DatabaseFile temporary, Database.Work initializer) throws SQLException, IOException {
        temporary.createOwnerOnly();
        DurableFiles.forceParentDirectory(temporary.path());
        // An interrupted attempt may have left data in the temporary file. Empty the file instead of deleting it,
        // because its existence tells the next start that the creation or restore is unfinished if this process
        // crashes.
        Files.write(temporary.path(), new byte[0]);
        Files.deleteIfExists(temporary.rollbackJournal());
        try (Connection connection = Sqlite.connectWithoutWal(temporary)) {
            initializer.run(connection);
            Sqlite.switchToWal(connection);
        }
        DurableFiles.force(temporary.path());
        DurableFiles.replace(temporary.path(), file.path());
    }
}
