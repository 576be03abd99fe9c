package io.rollcall.server.store.backup;

import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.system.UserPath;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.RawRecord;
import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.server.store.etcd.SeenRevision;
import io.rollcall.server.store.sqlite.ReplacedFiles;
import io.rollcall.server.store.sqlite.SqliteStore;
import io.rollcall.server.store.sqlite.UnusableDatabaseException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The records of the store that a restore replaces, which show what was revoked after the backup.
 *
 * @param name describes the store in messages
 */
public record PreviousStore(String name, List<RawRecord> records) {
    private static final String NONE = "none";

    /** See {@link Backups#findPrevious}. */
    static Optional<PreviousStore> find(@Nullable String choice, Path dataDir, BackupStore target) throws IOException {
        if (choice == null) {
            return lastUsed(dataDir, target);
        }
        if (choice.equals(NONE)) {
            return Optional.empty();
        }
        // A prefix looks like a directory, such as /rollcall/, so only the directory's content tells them apart.
        Path directory = UserPath.of(choice);
        if (Files.exists(directory.resolve(SqliteStore.FILE))) {
            return Optional.of(read(new SqliteBackupStore(directory)));
        }
        String problem = "--previous: " + choice + " is not a directory that contains " + SqliteStore.FILE;
        if (!(target instanceof EtcdBackupStore store)) {
            throw new IOException(problem);
        }
        EtcdBackupStore chosen = new EtcdBackupStore(store.etcd(), choice);
        if (chosen.findRegistryId().isEmpty()) {
            throw new IOException(problem + ", and etcd has no registry under that prefix");
        }
        return Optional.of(read(chosen));
    }

    private static Optional<PreviousStore> lastUsed(Path dataDir, BackupStore target) throws IOException {
        if (!Files.isDirectory(dataDir)) {
            return Optional.empty();
        }
        DataDirectory lock = DataDirectory.lockForCommand(dataDir);
        try (lock) {
            Optional<SeenRevision.LastUse> inEtcd = SeenRevision.lastUse(dataDir);
            if (inEtcd.isPresent() && AuditSource.isSeparateIn(dataDir)) {
                return target instanceof EtcdBackupStore store ? lastUsed(inEtcd.get(), store) : Optional.empty();
            }
            Path directory = new ReplacedFiles(dataDir).locate();
            return Files.exists(directory.resolve(SqliteStore.FILE))
                    ? Optional.of(read(new SqliteBackupStore(directory)))
                    : Optional.empty();
        }
    }

    private static Optional<PreviousStore> lastUsed(SeenRevision.LastUse use, EtcdBackupStore target)
            throws IOException {
        // A directory that was last used by an earlier release does not name its prefix, so try the default one.
        String prefix =
                use.prefix() == null ? Objects.requireNonNull(Setting.ETCD_PREFIX.defaultValue()) : use.prefix();
        EtcdBackupStore used = new EtcdBackupStore(target.etcd(), prefix);
        try {
            if (prefix.equals(target.prefix()) || !used.findRegistryId().equals(Optional.of(use.registry()))) {
                return Optional.empty();
            }
        } catch (IOException e) {
            throw unreadable(used, e);
        }
        return Optional.of(read(used));
    }

    private static PreviousStore read(BackupStore store) throws IOException {
        try {
            return new PreviousStore(store.name(), store.records());
        } catch (IOException e) {
            throw unreadable(store, e);
        }
    }

    private static IOException unreadable(BackupStore store, IOException cause) {
        String problem = cause instanceof UnusableDatabaseException damage ? damage.problem() : cause.getMessage();
        return new IOException(
                "the previous store in " + store.name() + " cannot be read (" + problem + "). If you can get a"
                        + " readable copy, name it with --previous. Otherwise, add --previous " + NONE
                        + ", and repeat its revocations after the restore",
                cause);
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return name;
    }
}
