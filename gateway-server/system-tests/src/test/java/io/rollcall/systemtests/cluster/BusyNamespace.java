package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterChange;
import io.rollcall.client.ClusterView;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.GatewayException;
import io.rollcall.client.Node;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.SessionListener;
import io.rollcall.client.WatchListener;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.Member;
import io.rollcall.systemtests.harness.HaProxy;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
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
 * The nodes of one namespace, and what they were told. Every third has an older client behind the balancer; the others have the
 * Java client with all gateways as targets. Node 2 changes its metadata twice a second, and a watcher stays at each gateway.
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
    private final List<Acknowledgements> nodes = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private final AtomicInteger changes = new AtomicInteger();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<String> wrongRefusals = new CopyOnWriteArrayList<>();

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

    private GatewayClient client(List<String> targets, Path member, Acknowledgements answers) {
        GatewayClient client = GatewayClient.builder()
                .targets(targets)
                .credentials(NodeCredentials.fromDirectory(member))
                .intercept(answers)
                .build();
        clients.add(client);
        return client;
    }

    private void watch(List<String> targets) {
        Watcher watcher = new Watcher();
        watchers.add(watcher);
        client(targets, credentials.operatorDirectory(), new Acknowledgements()).watch(watcher);
        await("a snapshot").atMost(Duration.ofMinutes(1)).until(() -> watcher.snapshots.get() > 0);
    }

    /** Registers one more node. */
    void join() throws IOException {
        Acknowledgements answers = new Acknowledgements();
        nodes.add(answers);
        int id = nodes.size();
        if (id % 3 == 0) {
            Member member = credentials.node(id);
            clients.add(new OlderNode(
                    new MemberChannel(
                            balancer.target(), gateways.get(0), member.credential(), member.token(), Map.of()),
                    id,
                    answers,
                    interval,
                    timer));
            return;
        }
        NodeSession session = client(targets(), credentials.nodeDirectory(id), answers)
                .register(NODE, new SessionListener() {}, Duration.ofMinutes(1));
        if (id == 2) {
            timer.scheduleWithFixedDelay(() -> change(session), 0, 500, TimeUnit.MILLISECONDS);
        }
    }

    private void change(NodeSession session) {
        String number = Integer.toString(changes.incrementAndGet());
        try {
            session.update(NODE.metadata(Map.of(CHANGE, number)));
            acknowledged.add(number);
        } catch (RuntimeException e) {
            if (!(e instanceof GatewayException refused && refused.isTransient())) {
                wrongRefusals.add(e.toString());
            }
        }
    }

    List<Acknowledgements> nodes() {
        return nodes;
    }

    int acknowledgedChanges() {
        return acknowledged.size();
    }

    /** Asserts the promises, of all that has happened so far. */
    void assertNothingWasLost() {
        assertThat(nodes.stream().mapToInt(Acknowledgements::notFound).sum())
                .as("T1: nodes that were told to register again")
                .isZero();
        assertThat(nodes)
                .as("B1, B2: founders")
                .filteredOn(Acknowledgements::wasToldToFound)
                .hasSize(1);
        assertThat(wrongRefusals)
                .as("refusals of a change that forbid to try again")
                .isEmpty();
        for (Watcher watcher : watchers) {
            assertThat(watcher.faults).as("T1, W1").isEmpty();
            assertThat(watcher.snapshots).as("W1: snapshots").hasValue(1);
        }
    }

    /** Waits until each watcher has got each node, and each change that was acknowledged (D1). */
    void awaitWatchers() {
        Set<String> due = Set.copyOf(acknowledged);
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(watchers).allSatisfy(watcher -> {
                    assertThat(due)
                            .as("D1: lost changes")
                            .filteredOn(change -> !watcher.seen.contains(change))
                            .isEmpty();
                    assertThat(watcher.joined).hasSameSizeAs(nodes);
                }));
    }

    private static final class Watcher implements WatchListener {
        private final AtomicInteger snapshots = new AtomicInteger();
        private final Set<String> seen = ConcurrentHashMap.newKeySet();
        private final Map<Integer, Instant> joined = new ConcurrentHashMap<>();
        private final List<String> faults = new CopyOnWriteArrayList<>();
        private long revision;

        @Override
        public void taken(ClusterView view) {
            snapshots.incrementAndGet();
        }

        @Override
        public void changed(List<ClusterChange> changes, ClusterView view) {
            for (ClusterChange change : changes) {
                if (change.revision() != ++revision) {
                    faults.add("a gap before " + change);
                }
                if (change instanceof ClusterChange.NodeChanged it) {
                    take(it.node());
                }
            }
        }

        private void take(Node node) {
            seen.add(node.metadata().getOrDefault(CHANGE, ""));
            if (node.status() == NodeStatus.FAILED) {
                faults.add("node " + node.id() + " has expired");
            }
            if (!joined.computeIfAbsent(node.id(), first -> node.joinedAt()).equals(node.joinedAt())) {
                faults.add("node " + node.id() + " has registered again");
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
