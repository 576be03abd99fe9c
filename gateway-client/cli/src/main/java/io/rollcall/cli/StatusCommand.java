package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Stats;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "status",
        description = "Shows the state of a namespace's cluster.",
        footer = {"  rollcall status alpha", "  rollcall status --credentials node --json"})
final class StatusCommand extends EitherPortCommand.OnCluster {

    @Override
    void run(AdminClient api) {
        print(api.get(path("status")), api.age());
    }

    @Override
    void run(GatewayClient client) throws InterruptedException {
        Stats stats = stats(client);
        print(ClusterJson.status(client.namespace(), snapshot(client), stats), stats.age());
    }

    private void print(JsonNode status, Duration age) {
        if (output.isJson()) {
            output.json(Formats.withAge(status, age));
            return;
        }
        JsonNode nodes = status.path("nodes");
        String counts = text(nodes, "active") + " active, " + text(nodes, "suspected") + " suspected, "
                + text(nodes, "failed") + " failed";
        String leader = status.hasNonNull("leader") ? "node " + text(status.path("leader"), "node_id") : "none";
        Duration uptime = Duration.ofSeconds(status.path("gateway_uptime").asLong());
        List<List<String>> rows = new ArrayList<>(List.of(
                List.of("nodes", text(nodes, "total") + " (" + counts + ")"),
                List.of("leader", leader),
                List.of("term", text(status, "term")),
                List.of("bootstrap", text(status, "bootstrap")),
                List.of("bootstrap policy", text(status, "bootstrap_policy")),
                List.of("epoch", text(status, "epoch")),
                List.of("revision", text(status, "revision")),
                List.of("registry", text(status, "registry_id")),
                List.of("gateway uptime", Formats.duration(uptime))));
        Formats.conflict(status.path("conflict")).ifPresent(conflict -> rows.add(List.of("conflict", conflict)));
        status.path("issues").forEach(issue -> rows.add(List.of("issue", text(issue, "summary"))));
        output.table(List.of("namespace", text(status, "namespace")), rows);
    }
}
