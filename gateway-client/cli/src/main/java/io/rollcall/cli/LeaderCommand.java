package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Leadership;
import io.rollcall.net.HostPort;
import java.time.Duration;
import picocli.CommandLine.Command;

@Command(
        name = "leader",
        description = "Shows the leader that the nodes reported. Exits with 5 if there is none.",
        footer = {"  rollcall cluster leader alpha", "  rollcall cluster leader --credentials node --json"})
final class LeaderCommand extends EitherPortCommand.OnCluster {

    @Override
    void run(AdminClient api) {
        ObjectNode status = (ObjectNode) api.get(path("status"));
        print(status.retain("namespace", "revision", "epoch", "term", "leader", "conflict", "registry_id"), api.age());
    }

    @Override
    void run(GatewayClient client) {
        Leadership leadership = client.leader();
        output.warnIfStale(leadership.age());
        print(ClusterJson.leadership(client.namespace(), leadership), leadership.age());
    }

    private void print(JsonNode leadership, Duration age) {
        JsonNode leader = leadership.path("leader");
        long term = leadership.path("term").asLong();
        String text = leader.isObject()
                ? "node " + text(leader, "node_id") + " at "
                        + HostPort.text(
                                text(leader, "host"), leader.path("port").asInt())
                : "no leader";
        output.print(Formats.withAge(leadership, age), text + (term == 0 ? "" : ", term " + term));
        Formats.conflict(leadership.path("conflict")).ifPresent(conflict -> output.note("conflict: " + conflict));
        exitCode = leader.isObject() ? ExitCode.OK : ExitCode.NOT_FOUND;
    }
}
