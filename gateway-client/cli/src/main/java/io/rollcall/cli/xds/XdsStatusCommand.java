package io.rollcall.cli.xds;

import io.rollcall.cli.connection.GatewayCommand;
import io.rollcall.cli.output.ExitCode;
import io.rollcall.cli.output.Formats;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.Node;
import io.rollcall.client.NodeList;
import io.rollcall.client.NodeStatus;
import io.rollcall.net.Host;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
        name = "status",
        description = {
            "Shows which nodes are published to xDS clients, and why others are excluded.",
            "A node can advertise a port for the service NAME in the metadata key port.NAME. If the port is invalid, the"
                    + " gateway excludes the node from the service, but this command still shows the node as published."
        },
        footer = "  rollcall xds status --json")
final class XdsStatusCommand extends GatewayCommand {
    private static final List<String> HEADER = List.of("NODE", "STATUS", "ADDRESS", "XDS");
    private static final Comparator<Node> ACTIVE_FIRST = Comparator.<Node, Boolean>comparing(
                    node -> node.status() != NodeStatus.ACTIVE)
            .thenComparingInt(Node::id);

    @Override
    public Integer call() {
        try (GatewayClient client = gateway.open()) {
            NodeList list = client.nodes();
            output.warnIfStale(list.age());
            List<Node> nodes = list.nodes();
            Map<Node, String> excluded = findExcluded(nodes);
            if (output.isJson()) {
                nodes.forEach(node -> output.json(json(node, excluded.get(node))));
            } else {
                output.table(
                        HEADER,
                        nodes.stream()
                                .map(node -> row(node, excluded.get(node)))
                                .toList());
            }
        }
        return ExitCode.OK;
    }

    /**
     * Returns the nodes that the gateway does not publish to xDS clients, each with the reason. A ready node is excluded
     * if it registered with a host name instead of an IP address, or if a node with the same address is already published.
     * gRPC clients would reject the whole endpoint list if it contained such a node.
     */
    static Map<Node, String> findExcluded(List<Node> nodes) {
        Map<Node, String> excluded = new HashMap<>();
        Map<String, Node> publishedByAddress = new HashMap<>();
        for (Node node : nodes.stream().sorted(ACTIVE_FIRST).toList()) {
            if (node.joining() || node.unready()) {
                excluded.put(node, "not ready");
                continue;
            }
            if (!Host.isIpAddress(node.host())) {
                excluded.put(node, "registered without an IP address");
                continue;
            }
            Node other = publishedByAddress.putIfAbsent(node.address(), node);
            if (other != null) {
                excluded.put(node, "has the same address as node " + other.id());
            }
        }
        return excluded;
    }

    private static Map<String, Object> json(Node node, @Nullable String excluded) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("node_id", node.id());
        json.put("status", Formats.status(node));
        json.put("host", node.host());
        json.put("port", node.port());
        json.put("exclusion_reason", excluded);
        return json;
    }

    private static List<String> row(Node node, @Nullable String excluded) {
        return List.of(
                Integer.toString(node.id()),
                Formats.status(node),
                node.address(),
                excluded == null ? "published" : "excluded: " + excluded);
    }
}
