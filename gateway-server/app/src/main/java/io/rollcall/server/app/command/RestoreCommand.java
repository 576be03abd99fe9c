package io.rollcall.server.app.command;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.store.backup.Backups;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Restores a backup, and keeps the revocations that were made after it.",
            "",
            "Stop all gateways first. With SQLite, the store in the data directory is set aside, and --data-dir is"
                    + " enough instead of --config, but the master key is then not checked. With etcd, select a new"
                    + " prefix. If the restore is interrupted, gateways refuse the store until you repeat it.",
            "",
            "Everything else after the backup's time is undone. To find those changes, run"
                    + " 'rollcall-gateway audit export OLD_DATA_DIR --since TIME' for each old gateway."
        },
        exitCodeList = {
            "0:success",
            "1:the restore failed; the message states whether it may have taken effect",
            "2:the arguments or the configuration are invalid"
        },
        footer = {
            "  rollcall-gateway restore --config /etc/rollcall/gateway.yaml backup.zip",
            "  rollcall-gateway restore --data-dir /var/lib/rollcall/restored - < backup.zip"
        })
final class RestoreCommand extends Subcommand {
    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Mixin
    private RestoreOptions restore = new RestoreOptions();

    @Option(
            names = "--previous",
            paramLabel = "DIR|PREFIX|none",
            description = "The data directory or etcd prefix from which to carry over revocations. Default: the store"
                    + " that this gateway last used.")
    private @Nullable String previous;

    @Parameters(paramLabel = "FILE", description = "The backup to restore, or - for standard input.")
    private Path file = Path.of("");

    @Override
    void run() throws IOException, InterruptedException {
        boolean isStreamed = StandardStream.isSelectedBy(file);
        if (isStreamed && StandardStream.INPUT.isTerminal()) {
            throw usageError("standard input is a terminal; redirect it from a backup, and run kubectl without -t");
        }
        if (config.isEmpty()) {
            // Without this check, the backup would be restored into a new default data directory, and the gateway's
            // real store would remain unchanged.
            throw usageError("specify the store with --config FILE, or with --data-dir DIR for SQLite");
        }
        try (Backups backups = BackupCommand.open(config)) {
            // Read the configuration with source().read() instead of config.read(). Without --config, config.read()
            // would print the name of the default configuration file, which open() above has already printed.
            GatewayConfig settings =
                    config.isDataDirOnly() ? null : config.source().read();
            EnrollmentRestore enrollment = restore.filter(settings);
            BackupRestore filter = new BackupRestore(backups.findPrevious(previous), enrollment, settings);
            String summary =
                    isStreamed ? backups.restore(System.in, filter) : backups.restore(file.toAbsolutePath(), filter);
            out().println(summary);
            filter.report().forEach(out()::println);
        }
    }

    @Override
    String failureMessage(String reason) {
        return "Nothing was restored: " + reason;
    }
}
