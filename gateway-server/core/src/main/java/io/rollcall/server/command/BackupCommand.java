package io.rollcall.server.command;

import io.rollcall.server.store.etcd.EtcdBackupTool;
import io.rollcall.server.store.sqlite.Backup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = {"Writes a backup of the gateway's store.", "The gateway may keep running."},
        exitCodeList = {"0:success", "1:no backup was made", "2:the arguments or the configuration are invalid"},
        footer = "  rollcall-gateway backup --config /etc/rollcall/gateway.yaml backup.db")
final class BackupCommand extends Subcommand {
    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Parameters(paramLabel = "FILE", description = "The file to write, which must not exist yet.")
    private Path file = Path.of("");

    @Override
    void run() throws IOException {
        Path to = file.toAbsolutePath();
        if (!config.isDataDirOnly() && config.read().isShared()) {
            int namespaces = EtcdBackupTool.backup(config.read(), to);
            out().println(to + " now contains a backup of the registry (" + namespaces + " namespaces)");
        } else {
            Backup.copy(config.dataDir(), to);
            out().printf(Locale.ROOT, "Backup written to %s (%,d bytes)%n", to, Files.size(to));
        }
    }

    @Override
    String failureMessage(String reason) {
        return "No backup was made: " + reason;
    }
}
