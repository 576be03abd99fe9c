package io.rollcall.cli;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.NodeList;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "nodes",
        mixinStandardHelpOptions = true,
        description = {
            "Lists the namespace's nodes, except those whose lease has expired.",
            "To list the nodes that are enrolled, whether or not they are running, use 'rollcall node list'."
        },
        footerHeading = Main.EXAMPLES,
        footer = {
            "  rollcall nodes --target HOST:8090 --credentials alpha/node-1",
            "  rollcall nodes --capability raft --format '{node}={address}'"
        })
final class NodesCommand implements Callable<Integer> {
    private static final List<String> HEADER = List.of("NODE", "ROLE", "STATUS", "ADDRESS", "SEEN", "CAPABILITIES");

    @Mixin
    private GatewayOptions gateway = new GatewayOptions();

    @Mixin
    private Output output = new Output();

    @Option(
            names = "--capability",
            paramLabel = "NAME",
            description = "Lists only nodes with this capability. Repeat to require several capabilities.")
    private List<String> capabilities = List.of();

    @Option(
            names = "--format",
            paramLabel = "TEMPLATE",
            description = {
                "Prints each node using this template. Placeholders: {node} (the ID), {host}, {port}, {address},"
                        + " {status} and {metadata.KEY}. Nodes that lack a metadata key used in the template are skipped."
            })
    private @Nullable String format;

    @Override
    public Integer call() {
        String template = format;
        if (template != null && output.isJson()) {
            throw new IllegalArgumentException("--format and --json are mutually exclusive");
        }
        NodeFormat nodeFormat = template == null ? null : new NodeFormat(template);
        try (GatewayClient client = gateway.open()) {
            NodeList list = client.nodes();
            List<Node> nodes = list.nodes().stream()
                    .filter(node -> node.capabilities().containsAll(capabilities))
                    .toList();
            if (nodeFormat == null) {
                Leadership leadership = client.leader();
                print(nodes, leadership, Collections.max(List.of(list.age(), leadership.age())));
            } else {
                output.warnIfStale(list.age());
                nodes.forEach(node -> nodeFormat.line(node).ifPresent(output::formatted));
            }
        }
        return ExitCode.OK;
    }

    private void print(List<Node> nodes, Leadership leadership, Duration age) {
        output.warnIfStale(age);
        int leader = leadership.leader().map(Node::id).orElse(-1);
        if (output.isJson()) {
            nodes.forEach(node -> output.json(json(node, leader, age)));
        } else {
            Instant now = Instant.now();
            output.table(
                    HEADER, nodes.stream().map(node -> row(node, leader, now)).toList());
        }
    }

    private static Map<String, Object> json(Node node, int leader, Duration age) {
        Map<String, Object> json = new LinkedHashMap<>(Formats.node(node));
        json.put("is_leader", node.id() == leader);
        json.putAll(Formats.age(age));
        return json;
    }

    private static List<String> row(Node node, int leader, Instant now) {
        return List.of(
                Integer.toString(node.id()),
                node.id() == leader ? "leader" : "",
                Formats.status(node),
                Formats.address(node),
                Formats.ago(node.lastSeen(), now),
                String.join(",", node.capabilities()));
    }
}
