package io.rollcall.cli.node;

import io.rollcall.admin.NodeTypes.NodeList;
import io.rollcall.cli.connection.AdminClient;
import io.rollcall.cli.connection.ClusterJson;
import io.rollcall.cli.connection.ClusterJson.WatchedState;
import io.rollcall.cli.connection.EitherPortCommand;
import io.rollcall.cli.connection.NodeJson;
import io.rollcall.cli.output.AdminException;
import io.rollcall.cli.output.Formats;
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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "watch",
        description = {
            "Watches the nodes and the leader for changes.",
            "Prints the current state and then the differences until interrupted. Reconnects after an outage.",
            "With --json, each line with the event 'view' has the leader and all live nodes, and replaces the previous one.",
            "Fails if the gateway refuses to start the watch.",
            "With NAMESPACE, it checks for changes once a second, and also fails if the gateway refuses the API token later."
        },
        footer = {"  rollcall node watch alpha", "  rollcall node watch --credentials node --json"})
final class WatchCommand extends EitherPortCommand.OnCluster implements WatchListener {
    private static final DateTimeFormatter TIME_FORMAT = DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);
    private static final long POLL_SECONDS = 1;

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
        output.onWriteError(shutdown::countDown);
        return StopSignal.run(super::call);
    }

    @Override
    protected void run(GatewayClient client) throws InterruptedException {
        namespace = client.namespace();
        client.watch(this);
        shutdown.await();
        if (refusal != null) {
            throw refusal;
        }
    }

    /** Polls the cluster's status, which is small, and reads the nodes only after its revision has changed. */
    @Override
    protected void run(AdminClient first) throws InterruptedException {
        PolledView before = null;
        boolean isInOutage = false;
        boolean wasStale = false;
        do {
            try {
                AdminClient api = client();
                WatchedState status =
                        api.get(path("status"), WatchedState.class).value();
                if (isInOutage) {
                    isInOutage = false;
                    recovered();
                }
                if (wasStale == api.age().isZero()) {
                    wasStale = !wasStale;
                    printStaleness(api.age());
                }
                if (before == null || !before.hasRevisionOf(status)) {
                    PolledView view = PolledView.of(status, api.get(path("nodes"), NodeList.class));
                    printChange(before, view);
                    before = view;
                }
            } catch (AdminException e) {
                if (!e.isOutage() || Thread.currentThread().isInterrupted()) {
                    throw e;
                } else if (!isInOutage) {
                    isInOutage = true;
                    printOutage(e, "gateway unavailable, retrying: " + e.getMessage());
                }
            }
        } while (!shutdown.await(POLL_SECONDS, TimeUnit.SECONDS));
    }

    private void printChange(@Nullable PolledView before, PolledView view) {
        if (output.isJson()) {
            output.json(view.json());
        } else {
            view.differencesFrom(before).forEach(this::print);
        }
        countChanges(before == null ? 0 : Math.max(1, view.revision() - before.revision()));
    }

    private void countChanges(long changes) {
        changeCount += changes;
        if (changeCount >= count) {
            shutdown.countDown();
        }
    }

    @Override
    public void viewChanged(ClusterView view) {
        if (shutdown.getCount() == 0) {
            return;
        }
        if (output.isJson()) {
            output.json(ClusterJson.view(namespace, view));
        } else {
            printDifferences(view);
        }
        countChanges(
                previous == null
                        ? 0
                        : Math.max(
                                1,
                                view.revision().number() - previous.revision().number()));
        previous = view;
    }

    private void printDifferences(ClusterView view) {
        ClusterView before = previous;
        for (Node node : view.allNodes().values()) {
            if (before == null || hasNewText(before, view, node)) {
                print(WatchText.node(NodeJson.of(view, node)));
            }
        }
        if (before == null || !WatchText.leader(before).equals(WatchText.leader(view))) {
            print(WatchText.leader(view));
        }
        if (before == null || !WatchText.bootstrap(before).equals(WatchText.bootstrap(view))) {
            print(WatchText.bootstrap(view));
        }
        if (before == null) {
            print(WatchText.total(view.nodes().size(), view.revision().number()));
        } else {
            before.allNodes().keySet().stream()
                    .filter(id -> !view.allNodes().containsKey(id))
                    .forEach(id -> print(WatchText.removal(id)));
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
        return !WatchText.node(NodeJson.of(before, old)).equals(WatchText.node(NodeJson.of(view, node)));
    }

    @Override
    public void stalenessChanged(Duration age) {
        output.warnIfStale(age);
        printStaleness(age);
    }

    private void printStaleness(Duration age) {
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
        printOutage(cause, Formats.outage(cause));
    }

    private void printOutage(RuntimeException cause, String text) {
        Map<String, Object> json = event("outage");
        json.put("message", String.valueOf(cause.getMessage()));
        print(json, text);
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
}
