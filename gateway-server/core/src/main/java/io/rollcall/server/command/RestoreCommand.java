package io.rollcall.server.command;

import io.rollcall.server.config.GatewayConfig;
import io.rollcall.server.config.Setting;
import io.rollcall.server.store.etcd.EtcdBackupTool;
import io.rollcall.server.store.etcd.EtcdRegistry;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {"Restores a backup into etcd.", "There must be no keys under etcd-prefix yet."},
        exitCodeList = {"0:success", "1:the restore failed", "2:the arguments or the configuration are invalid"},
        footer = "  rollcall-gateway restore --config /etc/rollcall/gateway.yaml backup.db")
final class RestoreCommand extends Subcommand {
    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Parameters(paramLabel = "FILE", description = "The backup to restore.")
    private Path file = Path.of("");

    @Override
    void run() throws IOException {
        GatewayConfig settings = config.read();
        if (!settings.isShared()) {
            throw usageError("store is " + settings.get(Setting.STORE) + " (expected: etcd)");
        }
        Path from = file.toAbsolutePath();
        try {
            EtcdBackupTool.restore(settings, from);
        } catch (EtcdRegistry.UnfinishedException e) {
            // The usual prefix would wrongly state that etcd is unchanged.
            throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        }
        out().println("Imported the registry from " + from + " into etcd; start the gateways now");
    }

    @Override
    String failureMessage(String reason) {
        return "Nothing was imported: " + reason;
    }
}
