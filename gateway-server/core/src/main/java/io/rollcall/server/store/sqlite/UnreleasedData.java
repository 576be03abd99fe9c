package io.rollcall.server.store.sqlite;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Refuses the data directory of an unreleased build, whichever store is configured now (D3). */
public final class UnreleasedData {
    private UnreleasedData() {}

    /**
     * Must be called before any database in the directory is opened or created.
     *
     * @throws IOException if an unreleased build wrote one of the databases; the message explains what to do
     */
    public static void requireNone(Path directory) throws IOException {
        for (String name : List.of(SqliteStore.FILE, "console.db", AuditDatabase.FILE)) {
            new DatabaseFile(directory.resolve(name)).requireReleasedSchema();
        }
    }
}
