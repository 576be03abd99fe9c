package io.rollcall.cli.cluster;

import io.rollcall.admin.ClusterTypes.ClusterReset;
import io.rollcall.admin.ClusterTypes.NodeCounts;
import io.rollcall.admin.ClusterTypes.Status;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.EitherPortCommand;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.Confirmation;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Json;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Stats;
import io.rollcall.text.ActionWarnings;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "reset",
        description = {
            "Starts a new epoch, so that the cluster can be bootstrapped again.",
            "The next node to register becomes the bootstrap node. Requires admin.json or operator credentials."
        },
        footer = "  rollcall cluster reset alpha --reason 'all disks were replaced'")
final class ResetCommand extends EitherPortCommand.OnCluster {

    @Option(names = "--reason", required = true, paramLabel = "TEXT", description = "Reason for the audit log.")
    private String reason = "";

    @Option(
            names = "--force",
            description =
                    "Starts the new epoch even if nodes are still running. Running nodes then register again, but are refused if they are members of the old cluster.")
    private boolean isForced;

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    protected void run(AdminClient api) {
        Status status = api.get(path("status"), Status.class).value();
        long epoch = status.cluster().epoch();
        NodeCounts nodes = status.cluster().nodes();
        int running = nodes.total() - nodes.failed() - nodes.offline();
        reset(
                status.namespace(),
                epoch,
                running,
                force -> api.send("POST", path("reset"), new ClusterReset(epoch, force, reason)));
    }

    @Override
    protected void run(GatewayClient client) {
        Stats stats = stats(client);
        long epoch = stats.revision().epoch();
        reset(client.namespace(), epoch, stats.activeNodes(), force -> client.resetBootstrap(reason, force, epoch));
    }

    /**
     * Has the user confirm the reset, and then performs it.
     *
     * @param request sends the reset to the gateway. Its argument is whether to force the reset while nodes are
     *     running.
     */
    private void reset(String namespace, long epoch, int running, Consumer<Boolean> request) {
        if (running > 0 && !isForced) {
            String problem =
                    running == 1 ? "1 node is still running. Stop it" : running + " nodes are still running. Stop them";
            throw new AdminException(
                    ExitCode.REFUSED, "NODES_RUNNING", "nothing was changed: " + problem + ", or pass --force.");
        }
        confirmation.require(output, "Reset the cluster of " + namespace + "?", ActionWarnings.ofReset(epoch, running));
        // If no node was running when the user was prompted, ignore --force. Nodes may have started while the prompt
        // was waiting for an answer, and the user has not agreed to stop them.
        request.accept(isForced && (running > 0 || !confirmation.isInteractive()));
        output.print(
                Json.object().put("namespace", namespace).put("epoch", epoch + 1),
                "epoch " + (epoch + 1) + " started; the next node to register bootstraps the cluster");
    }
}
