package io.rollcall.cli;

import io.rollcall.client.GatewayClient;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "remove",
        description = {
            "Removes a node and ends its session.",
            "An operator can remove any node in the namespace, and a node can remove only itself."
                    + " A removed node does not register again automatically.",
            "The node keeps its credentials. To retire an enrolled node, use 'rollcall node remove'."
        },
        footer = "  rollcall remove 7")
final class RemoveCommand extends GatewayCommand {

    @Parameters(paramLabel = "NODE", description = "ID of the node to remove.")
    private int node;

    @Override
    public Integer call() {
        try (GatewayClient client = gateway.open()) {
            boolean isRemoved = client.remove(node);
            output.print(
                    Map.of("node", node, "removed", isRemoved),
                    isRemoved ? "node " + node + " removed" : "node " + node + " not found");
            return isRemoved ? ExitCode.OK : ExitCode.NOT_FOUND;
        }
    }
}
