package io.rollcall.server.store.backup;

import io.rollcall.file.OtherUserException;
import io.rollcall.server.base.config.ConfigException;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.FileFailure;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.registry.RegistryStore.StoredNamespace;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RestoreFilter;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.store.etcd.SeenRevision;
import io.rollcall.server.store.records.RecordStore.Kind;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Backs up and restores a gateway's store. Both operations return a report for the operator. Not thread-safe.
 *
 * <p>A backup contains every kind of stored record except the kinds in {@link #EXCLUDED}. A kind that is added later is
 * therefore backed up without any change to this class.
 */
public record Backups(BackupStore store, Path dataDir, Clock clock, SecureRandom random) implements Closeable {
    private static final List<Kind> EXCLUDED = List.of(Kind.SESSION, Kind.COOKIE_KEY, Kind.RESTORE);

    /**
     * Returns an instance for the SQLite store in a data directory.
     *
     * @throws IOException if the directory shows that its gateway has used another store, such as etcd. The SQLite
     *     database may then not be the store that the gateway uses.
     */
    public static Backups of(Path dataDir, Clock clock, SecureRandom random) throws IOException {
        if (SeenRevision.hasUsedEtcd(dataDir)) {
            throw new IOException(dataDir + " has been used with etcd; add --config, which selects the store");
        }
        if (AuditSource.isSeparateIn(dataDir)) {
            throw new IOException(
                    dataDir + " was not last used with the SQLite store; add --config, which selects the store");
        }
        return new Backups(new SqliteBackupStore(dataDir), dataDir, clock, random);
    }

    /** Returns an instance for the configured store, and connects to etcd if that is the store. */
    public static Backups of(GatewayConfig config, Clock clock, SecureRandom random) throws IOException {
        if (!config.isShared() && !config.isEmbedded()) {
            throw new ConfigException(List.of("store: " + config.get(Setting.STORE) + " (expected: sqlite or etcd)"));
        }
        Path dataDir = config.get(Setting.DATA_DIR);
        BackupStore store = config.isShared()
                ? new EtcdBackupStore(EtcdRegistry.connect(config), config.get(Setting.ETCD_PREFIX))
                : new SqliteBackupStore(dataDir);
        return new Backups(store, dataDir, clock, random);
    }

    /**
     * A backup that has been written and verified. The verification reads the backup in the same way as a restore, but
     * does not parse the JSON values of its records.
     *
     * @param time the time at which the store was read
     */
    public record Written(Instant time, List<RawRecord> records, String report) {
        /** Omits the secrets. */
        @Override
        public String toString() {
            return report;
        }
    }

    /**
     * Writes a backup to a new file, and then verifies it. The file gets its final name only after it has been
     * completely written and flushed to disk.
     */
    public Written backUp(Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " already exists; specify another file");
        }
        byte[] archive = BackupArchive.write(read(), random);
        try {
            OwnerOnly.write(file, archive);
        } catch (IOException e) {
            String remedy = "check that its directory exists, is writable and has free space";
            throw new IOException(file + " " + FileFailure.describe("cannot be written", e, remedy), e);
        }
        try {
            return written(file.toString(), BackupArchive.read(file).content());
        } catch (IOException e) {
            Files.deleteIfExists(file);
            throw new IOException(file + " was deleted, because it could not be read back; check the disk", e);
        }
    }

    /** Writes a backup to standard output. Nothing is written unless the whole backup could be verified. */
    public Written backUp(OutputStream standardOutput) throws IOException {
        byte[] archive = BackupArchive.write(read(), random);
        BackupContent content = BackupArchive.read(new ByteArrayInputStream(archive), "the new backup")
                .content();
        standardOutput.write(archive);
        standardOutput.flush();
        return written("standard output", content);
    }

    private BackupContent read() throws IOException {
        Instant time = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        StoreContent all = store.read();
        List<RawRecord> records = all.records().stream()
                .filter(record -> EXCLUDED.stream().noneMatch(record::hasKind))
                .toList();
        return new BackupContent(time, new StoreContent(all.namespaces(), records));
    }

    private static Written written(String destination, BackupContent content) {
        String report = "Backup written to " + destination + ": " + content.summary()
                + "\nCopy it to another machine. It does not contain the tenants' databases, which need their own backups."
                + (content.hasManagedNamespaces()
                        ? "\nThe backup does not contain the master key. Keep a copy of that file in a separate place:"
                                + " without it, restored namespaces cannot issue credentials."
                        : "");
        return new Written(content.time(), content.store().records(), report);
    }

    /** Reads the store's records without changing anything, and returns none if the store does not exist. */
    public List<RawRecord> readRecords() throws IOException {
        return store.records();
    }

    /** Returns the object that names and prunes this registry's scheduled backups in the given directory. */
    public BackupDirectory scheduledIn(Path directory) throws IOException {
        return new BackupDirectory(directory, store.registryId());
    }

    /**
     * Reads the store that a restore would replace. By default, that is the store that the data directory's gateway
     * last used.
     *
     * @param choice a data directory, an etcd prefix, {@code none}, or null for the default
     * @return empty if there is no such store
     * @throws IOException if the store cannot be read, or a gateway is using the data directory
     */
    public Optional<PreviousStore> findPrevious(@Nullable String choice) throws IOException {
        return PreviousStore.find(choice, dataDir, store);
    }

    /**
     * Verifies a backup, and then restores it under a new registry id.
     *
     * @param filter checks and adjusts the backup's records before anything is written
     * @throws io.rollcall.server.store.UnfinishedException if the restore failed after it may have changed the store.
     *     The operator must then run the restore again.
     * @throws IOException if nothing was restored; the message explains what to do
     */
    public String restore(Path file, RestoreFilter filter) throws IOException {
        return restore(BackupArchive.read(file), filter);
    }

    /** Like {@link #restore(Path, RestoreFilter)}, but reads the backup from standard input. */
    public String restore(InputStream standardInput, RestoreFilter filter) throws IOException {
        return restore(BackupArchive.read(standardInput, "standard input"), filter);
    }

    private String restore(BackupArchive.Verified verified, RestoreFilter filter) throws IOException {
        BackupContent backup = verified.content();
        RestoreRecord record = RestoreRecord.of(random, clock.instant(), backup.time(), verified.sha256());
        List<RawRecord> records = new ArrayList<>(filter.apply(backup.store().records(), record));
        records.add(record.toRaw());
        Map<NamespaceName, StoredNamespace> namespaces =
                new HashMap<>(backup.store().namespaces());
        filter.mark(namespaces, records, random.nextLong() | 1, record.time())
                .forEach((name, marked) -> namespaces.put(name, marked.appliedTo(namespaces.get(name))));
        DataDirectory lock = DataDirectory.lockForCommand(dataDir);
        try (lock) {
            String replaced = store.restore(new StoreContent(namespaces, records), record)
                    .map(directory -> "\nThe previous store and its audit log are now in " + directory + ".")
                    .orElse("");
            return describeRestore(backup, record.registry()) + replaced + resumeAlerts(backup.time());
        }
    }

    /**
     * Makes sure that the alert about old backups works after a restore. The alert depends on the {@link BackupStamp},
     * a file with the time of the last backup. A new host has no such file, so nobody would notice if that host had no
     * backup job. If the file is missing, this method therefore creates it with the time of the restored backup.
     *
     * @return a warning for the restore's report if the file cannot be written, or else an empty string
     */
    private String resumeAlerts(Instant backupTime) {
        BackupStamp stamp = new BackupStamp(dataDir);
        try {
            if (stamp.read().isEmpty()) {
                stamp.write(backupTime);
            }
            return "";
        } catch (IOException | OtherUserException e) {
            return "\nThe gateway will not report the age of its backups until the next one: " + e.getMessage();
        }
    }

    private String describeRestore(BackupContent backup, String registryId) {
        return """
                Restored the backup of %1$s into %2$s: %3$s
                Everything after %1$s is undone, except for any revocations that are listed below.
                The audit log of each old gateway shows the changes:
                  rollcall-gateway audit export OLD_DATA_DIR --since %1$s
                If that directory has moved from SQLite to etcd, specify OLD_DATA_DIR/registry.db instead.
                For one node timeout after the start, no node can bootstrap, so that running clusters can return.
                The new registry id is %4$s. Start gateways on this store after all old gateways have stopped.""".formatted(backup.time(), store.name(), backup.summary(), registryId);
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
