package io.rollcall.cli;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Revision;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "reset-bootstrap",
        description = {
            "Starts a new epoch, so that the cluster can be bootstrapped again.",
            "The next node to register becomes the bootstrap node. Requires operator credentials."
        },
        footer = "  rollcall reset-bootstrap --reason 'all disks were replaced'")
final class ResetBootstrapCommand extends GatewayCommand {

    @Option(
            names = "--reason",
            required = true,
            paramLabel = "TEXT",
            description = "Reason to record in the audit log, 1 to 512 characters.")
    private String reason = "";

    @Option(
            names = "--force",
            description =
                    "Starts the new epoch even if nodes are still running. Running nodes then register again, but are refused if they are members of the old cluster.")
    private boolean isForced;

    @Override
    public Integer call() {
        try (GatewayClient client = gateway.open()) {
            Revision revision = client.resetBootstrap(reason, isForced);
            output.print(
                    Formats.revision(revision),
                    "epoch " + revision.epoch() + " started; the next node to register bootstraps the cluster");
        }
        return ExitCode.OK;
    }
}
