package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.WatchListener;
import io.rollcall.process.StopSignal;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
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
            "Prints the current state and then the differences until interrupted. Reconnects after an outage.",
            "With --json, each line with the event 'view' has the leader and all live nodes, and replaces the previous one.",
            "Fails if the gateway refuses to start the watch."
        },
        footer = "  rollcall node watch --json")
final class WatchCommand extends GatewayCommand implements WatchListener {
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    @Option(names = "--count", paramLabel = "N", description = "Exits after N changes. Default: unlimited.")
    private int count = Integer.MAX_VALUE;

    private final CountDownLatch shutdown = new CountDownLatch(1);
    private volatile @Nullable GatewayException refusal;
    private volatile String namespace = "";

    // Only the watch's thread uses these fields.
    private @Nullable ClusterView previous;
    private long changeCount;

    @Override
    public Integer call() throws Exception {
        return StopSignal.run(this::run);
    }

    private int run() throws InterruptedException {
        output.onWriteError(shutdown::countDown);
        try (GatewayClient client = gateway.open()) {
            namespace = client.namespace();
            client.watch(this);
            shutdown.await();
            if (refusal != null) {
                throw refusal;
            }
        }
        return ExitCode.OK;
    }

    @Override
    public void viewChanged(ClusterView view) {
        if (shutdown.getCount() == 0) {
            return;
        }
        if (output.isJson()) {
            output.json(Json.fields(ClusterJson.view(namespace, view)));
        } else {
            printDifferences(view);
        }
        if (previous != null) {
            changeCount +=
                    Math.max(1, view.revision().number() - previous.revision().number());
        }
        previous = view;
        if (changeCount >= count) {
            shutdown.countDown();
        }
    }

    private void printDifferences(ClusterView view) {
        ClusterView before = previous;
        for (Node node : view.allNodes().values()) {
            if (before == null || hasNewText(before, view, node)) {
                print(nodeText(NodeJson.of(view, node)));
            }
        }
        if (before == null || !leaderText(before).equals(leaderText(view))) {
            print(leaderText(view));
        }
        if (before == null || !bootstrapText(before).equals(bootstrapText(view))) {
            print(bootstrapText(view));
        }
        if (before == null) {
            print(view.nodes().size() + " nodes at revision " + view.revision().number());
        } else {
            before.allNodes().keySet().stream()
                    .filter(id -> !view.allNodes().containsKey(id))
                    .forEach(id -> print("node " + id + " is no longer listed"));
        }
    }

    /**
     * Returns whether the node's line of output differs between the two views. Formatting the line of every node is
     * slow in a large cluster. This method therefore formats and compares the lines only if the node's entry, or the
     * result of {@link NodeJson#awaitsBootstrap}, has changed.
     */
    private static boolean hasNewText(ClusterView before, ClusterView view, Node node) {
        Node old = before.allNodes().get(node.id());
        if (old == null) {
            return true;
        }
        if (old.equals(node) && NodeJson.awaitsBootstrap(before, old) == NodeJson.awaitsBootstrap(view, node)) {
            return false;
        }
        return !nodeText(NodeJson.of(before, old)).equals(nodeText(NodeJson.of(view, node)));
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
        // Exit only if the gateway refuses the watch before it has sent the first view. After a later refusal, keep
        // retrying: the credentials have worked before, so a renewal will usually make them work again soon.
        if (previous == null && !cause.isTransient()) {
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

    private void print(String text) {
        print(Map.of(), text);
    }

    private void print(Map<String, Object> json, String text) {
        output.print(json, TIME_FORMAT.format(LocalTime.now(ZoneId.systemDefault())) + "  " + text);
    }

    private static Map<String, Object> event(String name) {
        return new LinkedHashMap<>(Map.of("event", name));
    }

    private static String nodeText(JsonNode node) {
        return "node " + node.path("node_id").asInt() + " " + node.path("state").asText()
                + (node.path("leader_eligible").asBoolean() ? "" : " (ineligible)") + " at "
                + node.path("address").asText()
                + (" " + String.join(",", Formats.capabilities(node))).stripTrailing()
                + Formats.quotation(node, ", and reports ");
    }

    private static String leaderText(ClusterView view) {
        return (view.leaderId().isEmpty()
                        ? "no leader"
                        : "node " + view.leaderId().getAsInt() + " is the leader")
                + (view.term() == 0 ? "" : ", term " + view.term())
                + Formats.conflict(ClusterJson.conflict(view.conflict()))
                        .map(conflict -> "; conflict: " + conflict)
                        .orElse("");
    }

    private static String bootstrapText(ClusterView view) {
        String state = view.bootstrapNodeId().isPresent()
                ? (view.bootstrapConfirmed() ? "bootstrapped by node " : "waiting to be bootstrapped by node ")
                        + view.bootstrapNodeId().getAsInt()
                : view.bootstrapConfirmed() ? "bootstrapped" : "not bootstrapped";
        return "epoch " + view.epoch()
                + view.run().map(run -> " (run " + run + ")").orElse("") + ": " + state;
    }
}
