package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.WatchListener;
import io.rollcall.client.internal.connection.Replies;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.harness.DiscoveryNode;
import io.rollcall.systemtests.harness.HaProxy;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.ReplyTap;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchNodesResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Puts one namespace under continuous load, and records the replies that its nodes receive. Every third node uses a
 * legacy client and connects through the load balancer. The other nodes use the Java client and connect directly to any
 * gateway. Node 2 updates its metadata twice a second. One watcher is pinned to each gateway, and one additional
 * watcher may use any gateway.
 */
final class BusyNamespace implements AutoCloseable {
    private static final NodeDescription NODE = NodeDescription.of("10.0.0.1", 5000);
    private static final String CHANGE = "change";

    private final DevNamespace credentials;
    private final List<RunningGateway> gateways;
    private final HaProxy balancer;
    private final Duration interval;
    private final ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final List<ReplyRecorder> nodes = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private final AtomicInteger changes = new AtomicInteger();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<String> permanentFailures = new CopyOnWriteArrayList<>();

    BusyNamespace(DevNamespace credentials, List<RunningGateway> gateways, HaProxy balancer, Duration interval) {
        this.credentials = credentials;
        this.gateways = gateways;
        this.balancer = balancer;
        this.interval = interval;
        gateways.forEach(gateway -> watch(List.of(gateway.target())));
        watch(targets());
    }

    private List<String> targets() {
        return gateways.stream().map(RunningGateway::target).toList();
    }

    private GatewayClient client(List<String> targets, Path credentialsDir, ReplyTap replies) {
        GatewayClient client = GatewayClient.builder()
                .targets(targets)
                .credentials(NodeCredentials.fromDirectory(credentialsDir))
                .intercept(replies)
                .build();
        clients.add(client);
        return client;
    }

    private void watch(List<String> targets) {
        Watcher watcher = new Watcher();
        watchers.add(watcher);
        client(targets, credentials.operatorDirectory(), watcher).watch(watcher);
        await("a snapshot").atMost(Duration.ofMinutes(1)).until(() -> watcher.snapshots.get() > 0);
    }

    /** Registers one more node. */
    void join() throws IOException {
        ReplyRecorder replies = new ReplyRecorder();
        nodes.add(replies);
        int id = nodes.size();
        if (id % 3 == 0) {
            DevCredentials nodeCredentials = credentials.node(id);
            clients.add(new LegacyNode(
                    new MemberChannel(
                            balancer.target(),
                            gateways.getFirst(),
                            nodeCredentials.credential(),
                            nodeCredentials.token(),
                            Map.of()),
                    id,
                    replies,
                    interval,
                    timer));
            return;
        }
        GatewayClient client = client(targets(), credentials.nodeDirectory(id), replies);
        NodeSession session = new DiscoveryNode(client).joinCluster(NODE);
        if (id == 2) {
            timer.scheduleWithFixedDelay(() -> change(client, session), 0, 500, TimeUnit.MILLISECONDS);
        }
    }

    private void change(GatewayClient client, NodeSession session) {
        String changeId = Integer.toString(changes.incrementAndGet());
        try {
            NodeCalls.updateOnce(client, session, Map.of(CHANGE, changeId));
            acknowledged.add(changeId);
        } catch (RuntimeException e) {
            if (!(e instanceof GatewayException refused && refused.isTransient())) {
                permanentFailures.add(e.toString());
            }
        }
    }

    List<ReplyRecorder> nodes() {
        return nodes;
    }

    int acknowledgedChanges() {
        return acknowledged.size();
    }

    /**
     * Asserts that no session has been lost, exactly one node has been told to bootstrap the cluster, no update has
     * failed permanently, and no watcher has missed a revision.
     */
    void assertNothingWasLost() {
        assertThat(nodes.stream().mapToInt(ReplyRecorder::notFoundCount).sum())
                .as("T1: heartbeats that were not acknowledged")
                .isZero();
        assertThat(nodes)
                .as("B1, B2: nodes that received a bootstrap grant")
                .filteredOn(ReplyRecorder::receivedBootstrapGrant)
                .hasSize(1);
        assertThat(permanentFailures)
                .as("updates that failed with a non-retryable error")
                .isEmpty();
        for (Watcher watcher : watchers) {
            assertThat(watcher.violations)
                    .as("T1, W1: violations seen by a watcher")
                    .isEmpty();
            assertThat(watcher.snapshots)
                    .as("W1: number of snapshots that the watcher received")
                    .hasValue(1);
        }
    }

    /** Waits until every watcher has received every node and every acknowledged change (D1). */
    void awaitWatchers() {
        Set<String> expected = Set.copyOf(acknowledged);
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(watchers).allSatisfy(watcher -> {
                    assertThat(expected)
                            .as("D1: lost changes")
                            .filteredOn(change -> !watcher.seen.contains(change))
                            .isEmpty();
                    assertThat(watcher.joined).hasSameSizeAs(nodes);
                }));
    }

    private static final class Watcher implements ReplyTap, WatchListener {
        private final Map<Long, List<WatchChange>> received = new ConcurrentHashMap<>();
        private final AtomicInteger snapshots = new AtomicInteger();
        private final Set<String> seen = ConcurrentHashMap.newKeySet();
        private final Map<Integer, Instant> joined = new ConcurrentHashMap<>();
        private final List<String> violations = new CopyOnWriteArrayList<>();
        private long revision;

        @Override
        public void onReply(Object reply) {
            if (!(reply instanceof WatchNodesResponse message)) {
                return;
            }
            if (message.getSnapshot().getComplete()) {
                snapshots.incrementAndGet();
            }
            if (message.hasChanges()) {
                received.put(message.getRevision(), message.getChanges().getChangesList());
            }
        }

        /** Checks only the applied messages. A client that leaves a stale gateway discards one that gRPC has read ahead. */
        @Override
        public void viewChanged(ClusterView view) {
            for (WatchChange change : received.getOrDefault(view.revision().number(), List.of())) {
                if (change.getRevision() != ++revision) {
                    violations.add("revision gap before " + change);
                }
                if (change.hasNode()) {
                    recordNode(Replies.node(change.getNode()));
                }
            }
        }

        private void recordNode(Node node) {
            seen.add(node.metadata().getOrDefault(CHANGE, ""));
            if (node.status() == NodeStatus.FAILED) {
                violations.add("node " + node.id() + " has expired");
            }
            if (!joined.computeIfAbsent(node.id(), _ -> node.joinedAt()).equals(node.joinedAt())) {
                violations.add("node " + node.id() + " has registered again");
            }
        }
    }

    @Override
    public void close() throws Exception {
        timer.shutdownNow();
        for (AutoCloseable client : clients) {
            client.close();
        }
    }
}
