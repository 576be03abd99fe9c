package io.rollcall.server.store.sqlite;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Refuses a data directory whose databases were written by a development build from before the first release (D3). The
 * check applies even if the gateway is now configured with another store.
 */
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
