package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.client.ClusterChange;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.Revision;
import io.rollcall.client.WatchListener;
import io.rollcall.process.StopSignal;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "watch",
        description = {
            "Watches the nodes and the leader for changes.",
            "Prints the current state and then each change until interrupted. Reconnects after an outage.",
            "Fails if the gateway refuses to start the watch."
        },
        footer = "  rollcall node watch --json")
final class WatchCommand extends GatewayCommand implements WatchListener {
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    @Option(names = "--count", paramLabel = "N", description = "Exits after N changes. Default: unlimited.")
    private int count = Integer.MAX_VALUE;

    private final CountDownLatch shutdown = new CountDownLatch(1);
    private volatile @Nullable GatewayException refusal;

    // Only the watch's thread uses these fields.
    private boolean hasStarted;
    private int changeCount;
    private Map<Integer, String> waits = Map.of();

    @Override
    public Integer call() throws Exception {
        return StopSignal.run(this::run);
    }

    private int run() throws InterruptedException {
        output.onWriteError(shutdown::countDown);
        try (GatewayClient client = gateway.open()) {
            client.watch(this);
            shutdown.await();
            if (refusal != null) {
                throw refusal;
            }
        }
        return ExitCode.OK;
    }

    @Override
    public void snapshot(ClusterView view) {
        hasStarted = true;
        NodeJson nodes = new NodeJson(view);
        view.nodes().values().forEach(node -> printNode(nodes.of(node)));
        view.leaderNode().ifPresent(node -> printLeader(view.leader()));
        waits = Map.of();
        printWaits(view, nodes);
        Revision revision = view.revision();
        Map<String, Object> json = event("snapshot");
        json.putAll(Formats.revision(revision));
        print(json, view.nodes().size() + " nodes at revision " + revision.number() + ", epoch " + revision.epoch());
        if (changeCount >= count) {
            shutdown.countDown();
        }
    }

    @Override
    public void changed(List<ClusterChange> changed, ClusterView view) {
        NodeJson nodes = new NodeJson(view);
        for (ClusterChange change : changed) {
            if (changeCount < count) {
                changeCount++;
                print(change, nodes);
            }
        }
        if (changeCount >= count) {
            shutdown.countDown();
        } else {
            printWaits(view, nodes);
        }
    }

    /** Prints the waits that are new. A node's wait also depends on the other nodes and on the bootstrap state. */
    private void printWaits(ClusterView view, NodeJson nodes) {
        Map<Integer, String> before = waits;
        waits = new HashMap<>();
        for (Node node :
                view.allNodes().values().stream().filter(nodes::isWaiting).toList()) {
            JsonNode fields = nodes.of(node);
            String progress = Formats.progress(fields);
            waits.put(node.id(), progress);
            if (!progress.equals(before.get(node.id()))) {
                Map<String, Object> json = event("waiting");
                json.put("node_id", node.id());
                json.put("waiting", fields.path("waiting"));
                print(json, "node " + node.id() + ": " + progress);
            }
        }
    }

    private void print(ClusterChange change, NodeJson nodes) {
        if (change instanceof ClusterChange.NodeChanged it) {
            printNode(nodes.of(it.node()));
        } else if (change instanceof ClusterChange.NodeRemoved it) {
            Map<String, Object> json = event("removed");
            json.put("node_id", it.nodeId());
            print(json, "node " + it.nodeId() + " removed");
        } else if (change instanceof ClusterChange.LeaderChanged it) {
            printLeader(it.leader());
        } else if (change instanceof ClusterChange.BootstrapChanged it) {
            Map<String, Object> json = event("bootstrap");
            json.put("epoch", it.bootstrap().epoch());
            json.put("node_id", Formats.idOrNull(it.bootstrap().nodeId()));
            json.put("bootstrap", ClusterJson.phase(it.bootstrap()));
            print(json, bootstrapText(it.bootstrap()));
        }
    }

    private void printNode(JsonNode node) {
        Map<String, Object> json = event("node");
        json.put("node", node);
        print(json, nodeText(node));
    }

    private void printLeader(ClusterChange.Leader leader) {
        Map<String, Object> json = event("leader");
        json.put("leader_id", Formats.idOrNull(leader.nodeId()));
        json.put("term", leader.term());
        json.put("conflict", ClusterJson.conflict(leader.conflict()));
        print(json, leaderText(leader));
    }

    @Override
    public void stalenessChanged(Duration age) {
        output.warnIfStale(age);
        Map<String, Object> json = event(age.isZero() ? "current" : "stale");
        json.putAll(Formats.age(age));
        print(json, age.isZero() ? "the state is current again" : "the state is stale");
    }

    @Override
    public void outage(GatewayException cause) {
        // A later refusal is retried, because credentials that have worked are usually about to be renewed.
        if (!hasStarted && !cause.isTransient()) {
            refusal = cause;
            shutdown.countDown();
            return;
        }
        Map<String, Object> json = event("outage");
        json.put("message", String.valueOf(cause.getMessage()));
        print(json, Formats.outage(cause));
    }

    @Override
    public void recovered() {
        print(event("recovered"), "reconnected to the gateway");
    }

    private void print(Map<String, Object> json, String text) {
        output.print(json, TIME_FORMAT.format(LocalTime.now(ZoneId.systemDefault())) + "  " + text);
    }

    private static Map<String, Object> event(String name) {
        return new LinkedHashMap<>(Map.of("event", name));
    }

    private static String nodeText(JsonNode node) {
        List<String> roles = Formats.roles(node);
        return "node " + node.path("node_id").asInt() + " "
                + node.path("status").asText()
                + (roles.isEmpty() ? "" : " (" + String.join(", ", roles) + ")") + " at " + Formats.address(node) + " "
                + String.join(",", Formats.capabilities(node));
    }

    private static String leaderText(ClusterChange.Leader leader) {
        return (leader.nodeId().isEmpty()
                        ? "no leader"
                        : "node " + leader.nodeId().getAsInt() + " is the leader")
                + (leader.term() == 0 ? "" : ", term " + leader.term())
                + Formats.conflict(ClusterJson.conflict(leader.conflict()))
                        .map(conflict -> "; conflict: " + conflict)
                        .orElse("");
    }

    private static String bootstrapText(ClusterChange.BootstrapState bootstrap) {
        String state = bootstrap.nodeId().isPresent()
                ? (bootstrap.confirmed() ? "bootstrapped by node " : "waiting to be bootstrapped by node ")
                        + bootstrap.nodeId().getAsInt()
                : bootstrap.confirmed() ? "bootstrapped" : "not bootstrapped";
        return "epoch " + bootstrap.epoch() + ": " + state;
    }
}
