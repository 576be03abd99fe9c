package io.rollcall.cli;

import io.rollcall.client.ClusterChange;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.WatchListener;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "watch",
        mixinStandardHelpOptions = true,
        description = {
            "Watches the nodes and the leader for changes.",
            "Prints the current state and then each change until interrupted. Reconnects after an outage."
        })
final class WatchCommand implements Callable<Integer> {
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

    @Mixin
    private GatewayOptions gateway = new GatewayOptions();

    @Mixin
    private Output output = new Output();

    @Option(names = "--count", paramLabel = "N", description = "Exits after N changes. Default: unlimited.")
    private int count = Integer.MAX_VALUE;

    @Override
    public Integer call() throws InterruptedException {
        ShutdownLatch shutdown = new ShutdownLatch();
        try (GatewayClient client = gateway.open()) {
            client.watch(new EventPrinter(shutdown));
            shutdown.await(client::close);
        }
        return ExitCode.OK;
    }

    /**
     * Prints watch events, and stops the command after {@code --count} changes. The client library calls this listener
     * on its event delivery thread.
     */
    private final class EventPrinter implements WatchListener {
        private final ShutdownLatch shutdown;
        private int changeCount;

        EventPrinter(ShutdownLatch shutdown) {
            this.shutdown = shutdown;
        }

        @Override
        public void snapshot(ClusterView view) {
            view.nodes().values().forEach(node -> print("node", "node", Formats.node(node), nodeText(node)));
            view.leaderNode()
                    .ifPresent(node -> print(
                            "leader",
                            "leader",
                            node.id(),
                            leaderText(node.id(), view.leader().term())));
            print(
                    "snapshot",
                    "revision",
                    view.revision().number(),
                    view.nodes().size() + " nodes at revision "
                            + view.revision().number() + ", epoch "
                            + view.revision().epoch());
            if (changeCount >= count) {
                shutdown.stop();
            }
        }

        @Override
        public void changed(List<ClusterChange> changed, ClusterView view) {
            for (ClusterChange change : changed) {
                if (changeCount < count) {
                    changeCount++;
                    print(change);
                }
            }
            if (changeCount >= count) {
                shutdown.stop();
            }
        }

        private void print(ClusterChange change) {
            if (change instanceof ClusterChange.NodeChanged it) {
                print("node", "node", Formats.node(it.node()), nodeText(it.node()));
            } else if (change instanceof ClusterChange.NodeRemoved it) {
                print("removed", "node", it.nodeId(), "node " + it.nodeId() + " removed");
            } else if (change instanceof ClusterChange.LeaderChanged it) {
                int leader = it.leader().nodeId().orElse(0);
                print("leader", "leader", leader, leaderText(leader, it.leader().term()));
            } else if (change instanceof ClusterChange.BootstrapChanged it) {
                long epoch = it.bootstrap().epoch();
                print("bootstrap", "epoch", epoch, bootstrapText(it.bootstrap()));
            }
        }

        @Override
        public void outage(GatewayException cause) {
            print("outage", "cause", String.valueOf(cause.getMessage()), "gateway unavailable: " + cause.getMessage());
        }

        @Override
        public void recovered() {
            print("recovered", "cause", "", "reconnected to the gateway");
        }

        private void print(String event, String field, Object value, String text) {
            if (output.isJson()) {
                Map<String, Object> json = new LinkedHashMap<>();
                json.put("event", event);
                json.put(field, value);
                output.json(json);
            } else {
                output.line(Output.truncate(TIME_FORMAT.format(LocalTime.now(ZoneId.systemDefault())) + "  " + text));
            }
        }
    }

    private static String nodeText(Node node) {
        return "node " + node.id() + " " + Formats.status(node) + " at " + Formats.address(node) + " "
                + String.join(",", node.capabilities());
    }

    private static String leaderText(int leader, long term) {
        return (leader == 0 ? "no leader" : "node " + leader + " is the leader") + ", term " + term;
    }

    private static String bootstrapText(ClusterChange.BootstrapState bootstrap) {
        String state = bootstrap.nodeId().isPresent()
                ? (bootstrap.confirmed() ? "bootstrapped by node " : "waiting to be bootstrapped by node ")
                        + bootstrap.nodeId().getAsInt()
                : bootstrap.confirmed() ? "bootstrapped" : "not bootstrapped";
        return "epoch " + bootstrap.epoch() + ": " + state;
    }
}
