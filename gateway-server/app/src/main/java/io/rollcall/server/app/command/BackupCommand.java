package io.rollcall.server.app.command;

import io.rollcall.file.OtherUserException;
import io.rollcall.file.OwnerGuard;
import io.rollcall.server.app.check.RecordTypes;
import io.rollcall.server.base.threads.Program;
import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.server.store.backup.BackupDirectory;
import io.rollcall.server.store.backup.BackupStamp;
import io.rollcall.server.store.backup.Backups;
import io.rollcall.server.store.backup.Backups.Written;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = {
            "Writes a backup of the registry, accounts and other stored data.",
            "",
            "The backup has the registry, accounts, API tokens, certificate blocks, namespaces and the generated"
                    + " metrics token, but no audit records. It contains secrets, and is not encrypted. Gateways may"
                    + " keep running. With the SQLite store, --data-dir is enough instead of --config.",
            "",
            "Copy the backup to another machine. It contains neither the master key nor the tenants' databases.",
            "",
            "After verifying the backup, the command records its time in the data directory. The gateway reports that"
                    + " time in the console and the metrics."
        },
        exitCodeList = {
            "0:success",
            "1:no backup was made, it includes damaged records, old backups could not be deleted, or the audit log could not be copied",
            "2:the arguments or the configuration are invalid"
        },
        footer = {
            "  rollcall-gateway backup --config /etc/rollcall/gateway.yaml backup.zip",
            "  rollcall-gateway backup --keep 14 /var/backups/rollcall",
            "  rollcall-gateway backup --data-dir /var/lib/rollcall - > backup.zip"
        })
final class BackupCommand extends Subcommand {
    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "Writes a dated backup into a directory, and this gateway's audit log beside it. If the backup is undamaged, then deletes all but the"
                            + " newest N backups and logs that this option has written there for the same registry.")
    private @Nullable Integer keep;

    @Parameters(
            paramLabel = "FILE",
            description =
                    "The file to write, which must not exist yet, or - for standard output. With --keep, a directory.")
    private Path file = Path.of("");

    @Override
    void run() throws IOException, InterruptedException {
        boolean isStreamed = StandardStream.isSelectedBy(file);
        if (isStreamed && StandardStream.OUTPUT.isTerminal()) {
            throw usageError("standard output is a terminal; redirect it to a file, and run kubectl exec without -t");
        }
        if (keep != null && (keep < 1 || isStreamed || !Files.isDirectory(file))) {
            throw usageError("--keep needs a number of 1 or more, and an existing directory instead of a file");
        }
        if (keep != null) {
            OwnerGuard.check(file);
        } else if (!isStreamed) {
            OwnerGuard.checkOutput(file);
        }
        try (Backups backups = open(config)) {
            if (keep != null) {
                backUpAndPrune(backups, keep);
                return;
            }
            // Unlike System.out, this stream reports a failed write.
            Written backup = isStreamed
                    ? backups.backUp(new FileOutputStream(FileDescriptor.out))
                    : backups.backUp(file.toAbsolutePath());
            (isStreamed ? err() : out()).println(backup.report());
            Optional<String> damage = findDamage(backup);
            if (damage.isPresent()) {
                throw new CommandFailure(ExitCode.FAILED, damage.get(), null);
            }
            stamp(backups, backup);
        }
    }

    private void backUpAndPrune(Backups backups, int count) throws IOException {
        BackupDirectory directory = backups.scheduledIn(file.toAbsolutePath());
        Path latest = directory.fileFor(backups.clock().instant());
        Written backup = backups.backUp(latest);
        out().println(backup.report());
        Optional<String> damage = findDamage(backup);
        if (damage.isPresent()) {
            String outcome = " No backup was deleted, and the new one is now named " + directory.setAside(latest) + ".";
            throw new CommandFailure(ExitCode.FAILED, damage.get() + outcome, null);
        }
        stamp(backups, backup);
        try {
            directory.prune(latest, count).forEach(deleted -> out().println("Deleted " + deleted));
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "An old backup cannot be deleted: " + Program.describe(e), e);
        }
        // With etcd, the command may run on a machine that has no gateway.
        if (new AuditSource(backups.dataDir()).hasDatabase()) {
            copyAuditLog(backups.dataDir(), BackupDirectory.auditLogOf(latest));
        }
    }

    private void copyAuditLog(Path dataDir, Path copy) {
        try {
            new AuditSource(dataDir).exportCompressed(copy);
            out().println("Audit log written to " + copy);
        } catch (IOException e) {
            String message = "The backup was made, but the audit log cannot be copied: " + Program.describe(e);
            throw new CommandFailure(ExitCode.FAILED, message, e);
        }
    }

    /**
     * Returns an error message if the backup contains a record that cannot be parsed. The caller keeps such a backup,
     * because the namespaces without damage can still be restored from it.
     */
    private static Optional<String> findDamage(Written backup) {
        return backup.records().stream()
                .filter(RecordTypes::isDamaged)
                .findFirst()
                .map(record -> "The backup includes damage: the " + record.kind() + " record '" + record.key()
                        + "' cannot be read. Keep your earlier backups. Restore one of them, or delete the damaged"
                        + " namespace.");
    }

    /**
     * Writes the time of the backup to the data directory, so that the gateway can report the age of its last backup.
     * If the time cannot be written, this method only prints a warning. The backup itself is still usable, and the
     * command may be running on a machine that has no gateway.
     */
    private void stamp(Backups backups, Written backup) {
        try {
            new BackupStamp(backups.dataDir()).write(backup.time());
        } catch (IOException | OtherUserException e) {
            err().println("The gateway will not report this backup, because its time cannot be recorded in "
                    + backups.dataDir() + ": " + Program.describe(e));
        }
    }

    /** Opens the store that the options select. */
    static Backups open(ConfigOptions config) throws IOException {
        return config.isDataDirOnly()
                ? Backups.of(config.dataDir(), Clock.systemUTC(), new SecureRandom())
                : Backups.of(config.read(), Clock.systemUTC(), new SecureRandom());
    }

    @Override
    String failureMessage(String reason) {
        return "No backup was made: " + reason;
    }
}
