package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Leadership;
import io.rollcall.net.HostPort;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
        name = "leader",
        description = "Shows the leader that the nodes reported. Exits with 5 if there is none.",
        footer = {"  rollcall leader alpha", "  rollcall leader --credentials node --json"})
final class LeaderCommand extends ClusterCommand {

    @Override
    void run(GatewayClient client) {
        Leadership leadership = client.leader();
        output.warnIfStale(leadership.age());
        print(
                Formats.leadership(leadership),
                leadership.leader().map(node -> node.id() + " at " + Formats.address(node)),
                leadership.term());
        if (!output.isJson()) {
            leadership.conflict().ifPresent(conflict -> output.line("conflict: " + Formats.conflict(conflict)));
        }
    }

    @Override
    void run(AdminClient api) {
        JsonNode namespace = api.get(path());
        Optional<JsonNode> leader = Optional.of(namespace.path("leader")).filter(JsonNode::isObject);
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("leader", leader.map(LeaderCommand::node).orElse(null));
        Stream.of("term", "revision", "epoch", "issues").forEach(field -> json.put(field, namespace.get(field)));
        print(
                json,
                leader.map(node -> text(node, "node_id") + " at " + text(node, "address")),
                namespace.path("term").asLong());
        namespace.path("issues").forEach(issue -> output.note("issue: " + text(issue, "summary")));
    }

    /** Uses the field names of {@link Formats#node}, so that a script works with both kinds of credentials. */
    private static Map<String, Object> node(JsonNode leader) {
        HostPort address = HostPort.parse(text(leader, "address"), 1);
        return Map.of("node", leader.path("node_id"), "host", address.host(), "port", address.port());
    }

    private void print(Map<String, ?> json, Optional<String> leader, long term) {
        output.print(
                json, leader.map(node -> "node " + node).orElse("no leader") + (term == 0 ? "" : ", term " + term));
        exitCode = leader.isPresent() ? ExitCode.OK : ExitCode.NOT_FOUND;
    }
}
