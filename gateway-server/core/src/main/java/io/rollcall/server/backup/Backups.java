package io.rollcall.server.backup;

import io.rollcall.records.RecordStore.Kind;
import io.rollcall.server.config.ConfigException;
import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.ops.system.FileFailure;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.DurableFiles;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.StoreContent;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.store.etcd.SeenRevision;
import io.rollcall.server.store.sqlite.UnreleasedData;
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
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Backs up and restores a gateway's store. A backup has every kind of console record except for those of signed-in
 * browsers, so a new kind needs no change here. Each method returns a report for the operator. Not thread-safe.
 */
public final class Backups implements Closeable {
    private static final List<Kind> EXCLUDED = List.of(Kind.SESSION, Kind.COOKIE_KEY);

    private final BackupStore store;
    private final Path dataDir;
    private final boolean usesGeneratedToken;
    private final Clock clock;
    private final SecureRandom random;

    /** @param usesGeneratedToken false if the metrics token comes from a file that the operator manages */
    Backups(BackupStore store, Path dataDir, boolean usesGeneratedToken, Clock clock, SecureRandom random) {
        this.store = store;
        this.dataDir = dataDir;
        this.usesGeneratedToken = usesGeneratedToken;
        this.clock = clock;
        this.random = random;
    }

    /**
     * Returns an instance for the SQLite store in a data directory.
     *
     * @throws IOException if the directory's gateway may be using etcd, and would then ignore the SQLite store
     */
    public static Backups of(Path dataDir, Clock clock, SecureRandom random) throws IOException {
        if (SeenRevision.hasUsedEtcd(dataDir)) {
            throw new IOException(dataDir + " has been used with etcd; add --config, which selects the store");
        }
        return new Backups(new SqliteBackupStore(dataDir, random), dataDir, true, clock, random);
    }

    /** Returns an instance for the configured store, and connects to etcd if that is the store. */
    public static Backups of(GatewayConfig config, Clock clock, SecureRandom random) throws IOException {
        if (!config.isShared() && !config.isEmbedded()) {
            throw new ConfigException(List.of("store: " + config.get(Setting.STORE) + " (expected: sqlite or etcd)"));
        }
        Path dataDir = config.get(Setting.DATA_DIR);
        BackupStore store = config.isShared()
                ? new EtcdBackupStore(EtcdRegistry.connect(config), config.get(Setting.ETCD_PREFIX), dataDir)
                : new SqliteBackupStore(dataDir, random);
        return new Backups(store, dataDir, config.get(Setting.METRICS_TOKEN).isEmpty(), clock, random);
    }

    /** Writes a backup to a new file, which gets its name only when it is complete and durable. */
    public String backUp(Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " already exists; specify another file");
        }
        BackupContent content = read();
        byte[] archive = BackupArchive.write(content, random);
        try {
            DurableFiles.write(file, archive);
        } catch (IOException e) {
            throw new IOException(
                    file + " "
                            + FileFailure.describe(
                                    "cannot be written",
                                    e,
                                    "check that its directory exists, is writable and has free space"),
                    e);
        }
        return describeBackup(file.toString(), content);
    }

    /** Writes a backup to standard output. Nothing is written unless the whole store could be read. */
    public String backUp(OutputStream standardOutput) throws IOException {
        BackupContent content = read();
        standardOutput.write(BackupArchive.write(content, random));
        standardOutput.flush();
        return describeBackup("standard output", content);
    }

    private BackupContent read() throws IOException {
        Instant time = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        StoreContent all = store.read();
        List<RawRecord> records = all.records().stream()
                .filter(record -> EXCLUDED.stream().noneMatch(record::hasKind))
                .toList();
        return new BackupContent(
                time,
                new StoreContent(all.namespaces(), records),
                usesGeneratedToken ? new MetricsTokenFile(dataDir).read() : Optional.empty());
    }

    private String describeBackup(String destination, BackupContent content) {
        return "Backup written to " + destination + ": " + content.summary()
                + (content.hasManagedNamespaces()
                        ? "\nThe backup does not contain the master key. Keep a copy of that file in a separate place:"
                                + " without it, restored namespaces cannot issue credentials."
                        : "");
    }

    /**
     * Verifies a backup, and then atomically restores it under a new registry id.
     *
     * @param replace whether the store may already have data
     * @param warnings receives the revocations that the restore undoes. It is called before the store changes, because
     *     they cannot be determined again after an interruption.
     * @throws io.rollcall.server.store.UnfinishedException if the restore may have taken effect despite the failure
     * @throws IOException if nothing was restored; the message explains what to do
     */
    public String restore(Path file, boolean replace, Consumer<String> warnings) throws IOException {
        return restore(BackupArchive.read(file), replace, warnings);
    }

    /** Like {@link #restore(Path, boolean, Consumer)}, but reads the backup from standard input. */
    public String restore(InputStream standardInput, boolean replace, Consumer<String> warnings) throws IOException {
        return restore(BackupArchive.read(standardInput, "standard input"), replace, warnings);
    }

    private String restore(BackupArchive.Verified verified, boolean replace, Consumer<String> warnings)
            throws IOException {
        BackupContent backup = verified.content();
        if (!usesGeneratedToken) {
            backup = new BackupContent(backup.time(), backup.store(), Optional.empty());
        }
        DataDirectory lock = DataDirectory.lockForCommand(dataDir);
        try (lock) {
            UnreleasedData.requireNone(dataDir);
            Optional<BackupStore.Existing> existing = store.prepareRestore();
            Optional<List<RawRecord>> replaced = existing.flatMap(BackupStore.Existing::records);
            String consequences =
                    UndoneRevocations.warning(replaced, backup.store().records());
            if (existing.isPresent() && !replace) {
                throw new IOException(
                        store.name() + " already has data; to replace that data, add --replace\n" + consequences);
            }
            warnings.accept(consequences);
            RestoreRecord record = new RestoreRecord(
                    RegistryIds.newId(random),
                    existing.map(BackupStore.Existing::registry).orElse(""),
                    clock.instant(),
                    System.getProperty("user.name", ""),
                    backup.time(),
                    verified.sha256());
            store.restore(hideLostTenants(backup, replaced.orElse(List.of())), record);
            return "Restored the backup of " + backup.time() + " into " + store.name()
                    + ": " + backup.summary() + "\nThe new registry id is " + record.registry()
                    + ". Gateways can start now."
                    + (backup.hasManagedNamespaces()
                            ? " They need the master key that was in use when the backup was made."
                            : "");
        }
    }

    private BackupContent hideLostTenants(BackupContent backup, List<RawRecord> existing) {
        List<RawRecord> records = LostTenants.hide(existing, backup.store().records(), clock.instant());
        return new BackupContent(
                backup.time(), new StoreContent(backup.store().namespaces(), records), backup.metricsToken());
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}
