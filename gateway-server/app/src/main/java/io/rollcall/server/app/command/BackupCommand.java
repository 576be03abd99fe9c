package io.rollcall.server.app.command;

import io.rollcall.server.store.backup.Backups;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = {
            "Writes a backup of the registry, accounts and other stored data.",
            "",
            "The backup has the registry, accounts, API tokens, certificate blocks, namespaces and the generated"
                    + " metrics token, but no audit records. It contains secrets, and is not encrypted. Gateways may"
                    + " keep running. With the SQLite store, --data-dir is enough instead of --config."
        },
        exitCodeList = {"0:success", "1:no backup was made", "2:the arguments or the configuration are invalid"},
        footer = {
            "  rollcall-gateway backup --config /etc/rollcall/gateway.yaml backup.zip",
            "  rollcall-gateway backup --data-dir /var/lib/rollcall - > backup.zip"
        })
final class BackupCommand extends Subcommand {
    @Mixin
    private ConfigOptions config = new ConfigOptions();

    @Parameters(
            paramLabel = "FILE",
            description = "The file to write, which must not exist yet, or - for standard output.")
    private Path file = Path.of("");

    @Override
    void run() throws IOException, InterruptedException {
        boolean isStreamed = StandardStream.isSelectedBy(file);
        if (isStreamed && StandardStream.OUTPUT.isTerminal()) {
            throw usageError("standard output is a terminal; redirect it to a file, and run kubectl exec without -t");
        }
        try (Backups backups = open(config)) {
            if (isStreamed) {
                // Unlike System.out, this stream reports a failed write.
                err().println(backups.backUp(new FileOutputStream(FileDescriptor.out)));
            } else {
                out().println(backups.backUp(file.toAbsolutePath()));
            }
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
