package io.rollcall.server.store.backup;

import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.audit.RestoreAudit;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.sqlite.StoreCopy;
import io.rollcall.server.store.sqlite.UnusableDatabaseException;
import java.io.IOException;
import java.nio.file.Path;

/** The database in the data directory of a single gateway. */
record SqliteBackupStore(Path dataDir) implements BackupStore {
    @Override
    public String name() {
        return dataDir.toAbsolutePath().toString();
    }

    @Override
    public String registryId() throws IOException {
        return StoreCopy.registryId(dataDir.resolve(SqliteStore.FILE).toAbsolutePath());
    }

    @Override
    public StoreContent read() throws IOException {
        Path file = dataDir.resolve(SqliteStore.FILE).toAbsolutePath();
        try {
            return StoreCopy.read(file);
        } catch (UnusableDatabaseException e) {
            throw new IOException(
                    file + " cannot be used (" + e.problem() + "); restore an earlier backup into a new, empty store."
                            + " If only one namespace is damaged, you can delete it and try again",
                    e);
        }
    }

    @Override
    public void restore(StoreContent content, RestoreRecord record) throws IOException {
        StoreCopy.restore(content, dataDir, record.registry(), RestoreAudit.append(record, content.records()));
    }

    @Override
    public void close() {}
}
