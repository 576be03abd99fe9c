package io.rollcall.server.backup;

import com.google.protobuf.ByteString;
import io.rollcall.server.audit.RestoreAudit;
import io.rollcall.server.ops.watchdog.Program;
import io.rollcall.server.store.DurableFiles;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.UnfinishedException;
import io.rollcall.server.store.etcd.ChecksummedValue;
import io.rollcall.server.store.sqlite.DatabaseRestore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a restore into SQLite atomic, although it changes two databases and the metrics token's file. The restore first
 * copies the backup into the data directory, and then commits by creating {@value #COMMIT_FILE}. Until then, nothing
 * has changed. From then on, every step can be repeated, and a gateway that finds the file completes the restore before
 * it opens a database.
 *
 * <p>Except for {@link #requireNone}, the caller must have locked the data directory.
 */
public final class PendingRestore {
    private static final Logger log = LoggerFactory.getLogger(PendingRestore.class);
    private static final String COMMIT_FILE = "restore.json";

    private final Path dataDir;
    private final Path backupFile;
    private final Path commitFile;
    private final SecureRandom random;

    public PendingRestore(Path dataDir, SecureRandom random) {
        this.dataDir = dataDir;
        this.backupFile = dataDir.resolve("restore.staged");
        this.commitFile = dataDir.resolve(COMMIT_FILE);
        this.random = random;
    }

    /** A part of the restore that is durable when it returns. */
    interface Step {
        void run() throws IOException;
    }

    void run(BackupContent backup, RestoreRecord record) throws IOException {
        stage(backup);
        try {
            commit(record);
            for (Step step : stepsAfterCommit(backup, record)) {
                step.run();
            }
        } catch (IOException e) {
            throw new UnfinishedException(
                    "restore",
                    e,
                    "A gateway that starts now uses either all of the old data or all of the backup. Fix the cause, and"
                            + " run the restore again with --replace");
        }
    }

    void stage(BackupContent backup) throws IOException {
        DurableFiles.write(backupFile, BackupArchive.write(backup, random));
    }

    void commit(RestoreRecord record) throws IOException {
        DurableFiles.write(
                commitFile,
                ChecksummedValue.write(RestoreRecord.ROW, "", 0, record).toByteArray());
    }

    List<Step> stepsAfterCommit(BackupContent backup, RestoreRecord record) {
        DatabaseRestore databases = new DatabaseRestore(dataDir, record.registry());
        return List.of(
                () -> databases.replaceRegistry(backup.store().namespaces(), RestoreAudit.append(record), random),
                () -> databases.replaceRecords(backup.store().records()),
                () -> {
                    if (backup.metricsToken().isPresent()) {
                        new MetricsTokenFile(dataDir)
                                .write(backup.metricsToken().get());
                    }
                },
                // If the file reappeared after a power failure, the restore would undo the gateway's later changes.
                () -> {
                    Files.delete(commitFile);
                    DurableFiles.forceParentDirectory(commitFile);
                },
                () -> Files.delete(backupFile));
    }

    /** Completes a restore that was interrupted after its commit, or discards one that was interrupted earlier. */
    public void completeInterrupted() throws IOException {
        if (!Files.exists(commitFile)) {
            Files.deleteIfExists(backupFile);
            return;
        }
        log.warn("completing a restore into {} that was interrupted", dataDir);
        RestoreRecord record;
        BackupContent backup;
        try {
            record = ChecksummedValue.read(
                    RestoreRecord.ROW, "", 0, ByteString.copyFrom(Files.readAllBytes(commitFile)));
            backup = BackupArchive.read(backupFile).content();
        } catch (IOException e) {
            throw new IOException(
                    "an interrupted restore cannot be completed: " + Program.describe(e) + ". Delete " + commitFile
                            + ", and run 'rollcall-gateway restore --replace' before you start the gateway",
                    e);
        }
        for (Step step : stepsAfterCommit(backup, record)) {
            step.run();
        }
    }

    /** @throws IOException if the databases may hold a mixture of old and restored data */
    void requireNone() throws IOException {
        if (Files.exists(commitFile)) {
            throw new IOException("a restore into " + dataDir
                    + " has not finished; wait for it, or start the gateway, which completes an interrupted restore");
        }
    }
}
