package io.rollcall.cli;

import io.rollcall.client.ClusterView;
import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.NodeList;
import io.rollcall.client.WatchListener;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "nodes",
        description = {
            "Lists the namespace's nodes, except those whose lease has expired.",
            "If a node is joining, the column PROGRESS shows what it waits for.",
            "For names, credentials and offline nodes, an administrator can use 'rollcall node list'."
        },
        footer = {
            "  rollcall nodes --target HOST:8090 --credentials alpha/node-1",
            "  rollcall nodes --capability raft --format '{node}={address}'"
        })
final class NodesCommand extends GatewayCommand {
    private static final List<String> HEADER =
            List.of("NODE", "ROLE", "STATUS", "ADDRESS", "SEEN", "CAPABILITIES", "PROGRESS");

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
        if (format != null && output.isJson()) {
            throw new IllegalArgumentException("--format and --json are mutually exclusive");
        }
        NodeFormat nodeFormat = format == null ? null : new NodeFormat(format);
        try (GatewayClient client = gateway.open()) {
            NodeList list = client.nodes();
            if (nodeFormat == null) {
                print(client, list);
            } else {
                output.warnIfStale(list.age());
                select(list.nodes()).forEach(node -> nodeFormat.line(node).ifPresent(output::formatted));
            }
        }
        return ExitCode.OK;
    }

    private List<Node> select(Collection<Node> nodes) {
        return nodes.stream()
                .filter(node -> node.capabilities().containsAll(capabilities))
                .toList();
    }

    private void print(GatewayClient client, NodeList list) {
        Optional<ClusterView> view =
                NodeWait.isPossible(list.nodes(), list.revision().epoch())
                        ? Optional.of(snapshot(client))
                        : Optional.empty();
        List<Node> nodes = select(view.isPresent() ? view.get().nodes().values() : list.nodes());
        Map<Integer, NodeWait> waits = view.map(NodeWait::of).orElse(Map.of());
        Leadership leadership = client.leader();
        Duration age = Collections.max(List.of(list.age(), leadership.age()));
        output.warnIfStale(age);
        int leader = leadership.leader().map(Node::id).orElse(-1);
        if (output.isJson()) {
            nodes.forEach(node -> output.json(json(node, leader, waits.get(node.id()), age)));
            return;
        }
        Instant now = Instant.now();
        int columns = waits.isEmpty() ? HEADER.size() - 1 : HEADER.size();
        output.table(
                HEADER.subList(0, columns),
                nodes.stream()
                        .map(node ->
                                row(node, leader, waits.get(node.id()), now).subList(0, columns))
                        .toList());
        leadership.conflict().ifPresent(conflict -> output.note("conflict: " + Formats.conflict(conflict)));
        if (waits.containsValue(NodeWait.NO_READY_MEMBER)) {
            output.note(NodeWait.remedy(client.stats().bootstrapPolicy()));
        }
    }

    /** Opens a watch briefly, because no other call returns the bootstrap state. */
    private static ClusterView snapshot(GatewayClient client) {
        CompletableFuture<Supplier<ClusterView>> result = new CompletableFuture<>();
        ClusterWatch watch = client.watch(new WatchListener() {
            @Override
            public void snapshot(ClusterView view) {
                result.complete(() -> view);
            }

            @Override
            public void outage(GatewayException cause) {
                result.complete(() -> {
                    throw cause;
                });
            }
        });
        try (watch) {
            return result.join().get();
        }
    }

    private static Map<String, @Nullable Object> json(Node node, int leader, @Nullable NodeWait wait, Duration age) {
        Map<String, @Nullable Object> json = new LinkedHashMap<>(Formats.node(node));
        json.put("is_leader", node.id() == leader);
        json.put("waiting", wait == null ? null : wait.reason());
        json.putAll(Formats.age(age));
        return json;
    }

    private static List<String> row(Node node, int leader, @Nullable NodeWait wait, Instant now) {
        return List.of(
                Integer.toString(node.id()),
                node.id() == leader ? "leader" : String.join(",", Formats.roles(node)),
                Formats.status(node),
                Formats.address(node),
                Formats.duration(Duration.between(node.lastSeen(), now)) + " ago",
                String.join(",", node.capabilities()),
                wait == null ? "" : wait.text());
    }
}
