package io.rollcall.server.store.backup;

import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.audit.RestoreAudit;
import io.rollcall.server.store.etcd.SeenRevision;
import io.rollcall.server.store.sqlite.AuditDatabase;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.sqlite.StoreCopy;
import io.rollcall.server.store.sqlite.UnusableDatabaseException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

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
    public List<RawRecord> records() throws IOException {
        Path file = dataDir.resolve(SqliteStore.FILE).toAbsolutePath();
        return Files.exists(file) ? StoreCopy.records(file) : List.of();
    }

    @Override
    public Optional<Path> restore(StoreContent content, RestoreRecord record) throws IOException {
        if (SeenRevision.hasUsedEtcd(dataDir) && AuditDatabase.wasStartedIn(dataDir)) {
            throw new IOException(dataDir + " has been used with etcd; restore into a new data-dir");
        }
        return StoreCopy.restore(
                content, dataDir, record.registry(), record.time(), RestoreAudit.append(record, content.records()));
    }

    @Override
    public void close() {}
}
