package io.rollcall.cli;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Revision;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "reset-bootstrap",
        description = {
            "Starts a new epoch, so that the cluster can be bootstrapped again.",
            "The next node to register becomes the bootstrap node. Requires admin.json or operator credentials."
        },
        footer = "  rollcall reset-bootstrap alpha --reason 'all disks were replaced'")
final class ResetBootstrapCommand extends ClusterCommand {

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
    void run(GatewayClient client) {
        Revision revision = client.resetBootstrap(reason, isForced);
        print(Formats.revision(revision), revision.epoch());
    }

    @Override
    void run(AdminClient api) {
        long epoch = api.get(path()).path("epoch").asLong();
        api.send("POST", path() + "/reset", Map.of("epoch", epoch, "force", isForced, "reason", reason));
        print(Map.of("epoch", epoch + 1), epoch + 1);
    }

    private void print(Map<String, ?> json, long epoch) {
        output.print(json, "epoch " + epoch + " started; the next node to register bootstraps the cluster");
    }
}
