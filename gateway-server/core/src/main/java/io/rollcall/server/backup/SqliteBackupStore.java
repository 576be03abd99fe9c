package io.rollcall.server.backup;

import io.rollcall.records.RecordStore;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.sqlite.DatabaseRestore;
import io.rollcall.server.store.sqlite.RegistryCopy;
import io.rollcall.server.store.sqlite.SqliteRecordStore;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.sqlite.UnusableDatabaseException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The databases in the data directory of a single gateway. */
final class SqliteBackupStore implements BackupStore {
    private static final Logger log = LoggerFactory.getLogger(SqliteBackupStore.class);

    private final Path dataDir;
    private final PendingRestore pending;

    SqliteBackupStore(Path dataDir, SecureRandom random) {
        this.dataDir = dataDir;
        this.pending = new PendingRestore(dataDir, random);
    }

    @Override
    public String name() {
        return dataDir.toAbsolutePath().toString();
    }

    /** Only the deletion of a namespace changes both databases, so they need not be read at the same instant. */
    @Override
    public StoreContent read() throws IOException {
        pending.requireNone();
        List<RawRecord> before = SqliteRecordStore.readAll(dataDir).orElse(List.of());
        StoreContent content;
        try (TemporaryDirectory temporary = new TemporaryDirectory()) {
            RegistryCopy.copy(dataDir, temporary.database());
            content = new StoreContent(verify(temporary.database()), readRecords());
        }
        pending.requireNone();
        if (!deletions(before).equals(deletions(content.records()))) {
            throw new IOException("a namespace was deleted while the backup was being made; try again");
        }
        return content;
    }

    /** A backup without the records would unblock all certificates when it is restored (D3). */
    private List<RawRecord> readRecords() throws IOException {
        return SqliteRecordStore.readAll(dataDir)
                .orElseThrow(
                        () -> new IOException(name() + " has no console.db; restore that file, or an earlier backup"));
    }

    private static List<RawRecord> deletions(List<RawRecord> records) {
        return records.stream()
                .filter(record -> record.hasKind(RecordStore.Kind.NAMESPACE_DELETION))
                .toList();
    }

    private Map<NamespaceName, StoredNamespace> verify(Path copy) throws IOException {
        try {
            return RegistryCopy.read(copy);
        } catch (UnusableDatabaseException e) {
            throw new IOException(
                    dataDir.resolve(SqliteStore.FILE) + " is damaged (" + e.problem()
                            + "); restore an earlier backup. If only one namespace is damaged, you can delete it and try again",
                    e);
        }
    }

    @Override
    public Optional<Existing> prepareRestore() throws IOException {
        pending.completeInterrupted();
        if (!DatabaseRestore.hasDatabases(dataDir)) {
            return Optional.empty();
        }
        String registry = "";
        Optional<List<RawRecord>> records = Optional.empty();
        try {
            registry = DatabaseRestore.verifyRegistry(dataDir).orElse("");
        } catch (UnusableDatabaseException e) {
            log.warn("the existing registry cannot be read: {}", e.problem());
        }
        try {
            records = SqliteRecordStore.readAll(dataDir);
        } catch (UnusableDatabaseException e) {
            log.warn("the existing console records cannot be read: {}", e.problem());
        }
        return Optional.of(new Existing(registry, records));
    }

    @Override
    public void restore(BackupContent backup, RestoreRecord record) throws IOException {
        pending.run(backup, record);
    }

    @Override
    public void close() {}
}
