package io.rollcall.server.command;

import io.rollcall.server.backup.Backups;
import io.rollcall.server.store.UnfinishedException;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Restores a backup into the configured store.",
            "",
            "Stop all gateways first. The store may be SQLite or etcd, regardless of where the backup was made. The"
                    + " restore is atomic, keeps the audit records, and ends all console sessions. It undoes the"
                    + " revocations that were made in the console after the backup, and lists them. With the SQLite"
                    + " store, --data-dir is enough instead of --config."
        },
        exitCodeList = {
            "0:success",
            "1:the restore failed; the message states whether it may have taken effect",
            "2:the arguments or the configuration are invalid"
        },
        footer = {
            "  rollcall-gateway restore --config /etc/rollcall/gateway.yaml backup.zip",
            "  rollcall-gateway restore --data-dir /var/lib/rollcall --replace - < backup.zip"
        })
final class RestoreCommand extends Subcommand {
    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Option(names = "--replace", description = "Replaces the data that the store already has.")
    private boolean replace;

    @Parameters(paramLabel = "FILE", description = "The backup to restore, or - for standard input.")
    private Path file = Path.of("");

    @Override
    void run() throws IOException, InterruptedException {
        boolean isStreamed = StandardStream.isSelectedBy(file);
        if (isStreamed && StandardStream.INPUT.isTerminal()) {
            throw usageError("standard input is a terminal; redirect it from a backup, and run kubectl without -t");
        }
        if (config.isEmpty()) {
            // The default data directory would be created, and the gateway's real store would remain unchanged.
            throw usageError("specify the store with --config FILE, or with --data-dir DIR for SQLite");
        }
        try (Backups backups = BackupCommand.open(config)) {
            out().println(
                            isStreamed
                                    ? backups.restore(System.in, replace, out()::println)
                                    : backups.restore(file.toAbsolutePath(), replace, out()::println));
        } catch (UnfinishedException e) {
            // The usual prefix would wrongly state that the store is unchanged.
            throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        }
    }

    @Override
    String failureMessage(String reason) {
        return "Nothing was restored: " + reason;
    }
}
