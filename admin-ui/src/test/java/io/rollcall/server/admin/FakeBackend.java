package io.rollcall.server.admin;

import io.rollcall.net.HostPort;
import io.rollcall.server.admin.ConsoleBackend.GatewayView;
import io.rollcall.server.admin.ConsoleBackend.NamespaceSummary;
import io.rollcall.server.admin.ConsoleBackend.NodeState;
import io.rollcall.server.admin.view.NodeReadiness;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** An in-memory backend that changes only when a test changes it, and notifies its listeners synchronously. */
public final class FakeBackend implements ConsoleBackend {
    private final FakeDeletion deletion = new FakeDeletion();

    private final TreeMap<String, NamespaceDetail> namespaces = new TreeMap<>();
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    private final FakeAdmission admission = new FakeAdmission();
    private final FakeReports reports =
            new FakeReports(name -> namespace(name).map(NamespaceDetail::nodes).orElse(List.of()), admission);
    private final FakeActions actions = new FakeActions(this);
    /**
     * The number of calls to {@link #namespaces}. The next two fields count calls to {@link #summary} and
     * {@link #namespace}.
     */
    final AtomicInteger listCalls = new AtomicInteger();

    final AtomicInteger summaryCalls = new AtomicInteger();
    final AtomicInteger detailCalls = new AtomicInteger();
    /** The number of upcoming calls to {@link #summary} that will fail. */
    final AtomicInteger summaryFailures = new AtomicInteger();

    private volatile List<Issue> attention = List.of();
    private final FakeOverview overview = new FakeOverview(this);
    private final FakeEnrollment enrollment = new FakeEnrollment();
    public volatile Duration stateAge = Duration.ZERO;
    public volatile boolean isBehind;
    public volatile boolean hasCompleteNodeLists = true;
    public volatile Instant startedAt = Instant.now().minusSeconds(3_725);

    @Override
    public GatewayView gateway() {
        return new GatewayView(
                "0.1.0-test",
                "localhost:8090",
                "localhost:8443",
                startedAt,
                Duration.between(startedAt, Instant.now()),
                attention);
    }

    @Override
    public Duration stateAge() {
        return stateAge;
    }

    @Override
    public boolean hasCompleteNodeList(String name) {
        return hasCompleteNodeLists;
    }

    @Override
    public boolean isBehind() {
        return isBehind;
    }

    @Override
    public synchronized List<NamespaceSummary> namespaces() {
        listCalls.incrementAndGet();
        return namespaces.values().stream().map(NamespaceDetail::summary).toList();
    }

    @Override
    public Optional<NamespaceSummary> summary(String name) {
        summaryCalls.incrementAndGet();
        if (summaryFailures.getAndUpdate(remaining -> Math.max(0, remaining - 1)) > 0) {
            throw new IllegalStateException("simulated failure");
        }
        return namespace(name).map(NamespaceDetail::summary);
    }

    @Override
    public synchronized Optional<NamespaceDetail> namespace(String name) {
        detailCalls.incrementAndGet();
        return Optional.ofNullable(namespaces.get(name));
    }

    @Override
    public FakeOverview overview() {
        return overview;
    }

    @Override
    public FakeReports reports() {
        return reports;
    }

    @Override
    public FakeActions actions() {
        return actions;
    }

    @Override
    public FakeAdmission admission() {
        return admission;
    }

    @Override
    public FakeDeletion deletion() {
        return deletion;
    }

    @Override
    public FakeEnrollment enrollment() {
        return enrollment;
    }

    @Override
    public Subscription onChange(Consumer<String> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    int listenerCount() {
        return listeners.size();
    }

    /**
     * Creates or replaces a namespace. The first node in {@code nodes} that is marked as leader becomes the namespace's
     * leader.
     */
    public void putNamespace(String name, long term, List<NodeView> nodes, Issue... attention) {
        put(name, 1, term, nodes, List.of(attention));
    }

    /**
     * Applies changes without notifying the listeners. Use this for test setup: the console forwards notifications on a
     * timer, so a notification caused by the setup could reach an event stream that the test opens afterwards.
     */
    void withoutNotifying(Runnable changes) {
        List<Consumer<String>> muted = List.copyOf(listeners);
        listeners.clear();
        changes.run();
        listeners.addAll(muted);
    }

    /** Sets the issues that are reported for the gateway as a whole. */
    void setGatewayIssues(Issue... issues) {
        attention = List.of(issues);
        listeners.forEach(listener -> listener.accept(GATEWAY));
    }

    public void change(String name, UnaryOperator<List<NodeView>> change) {
        NamespaceDetail before = namespace(name).orElseThrow();
        NamespaceSummary summary = before.summary();
        put(name, summary.revision() + 1, summary.term(), change.apply(before.nodes()), summary.issues());
    }

    public void join(String name, NodeView node) {
        change(name, nodes -> {
            List<NodeView> updated = new ArrayList<>(nodes);
            updated.add(node);
            return updated;
        });
    }

    void removeNamespace(String name) {
        synchronized (this) {
            namespaces.remove(name);
        }
        listeners.forEach(listener -> listener.accept(name));
    }

    private void put(String name, long revision, long term, List<NodeView> nodes, List<Issue> attention) {
        Optional<LeaderView> leader = nodes.stream()
                .filter(NodeView::leader)
                .findFirst()
                .map(node -> new LeaderView(
                        node.id(),
                        HostPort.text(node.host(), node.port()),
                        Instant.now().minusSeconds(200)));
        NamespaceSummary summary = new NamespaceSummary(
                name,
                revision,
                1,
                leader.isPresent() ? BootstrapPhase.CONFIRMED : BootstrapPhase.GRANTED,
                "once",
                leader,
                term,
                count(nodes, NodeState.ACTIVE),
                count(nodes, NodeState.SUSPECTED),
                count(nodes, NodeState.FAILED),
                attention);
        synchronized (this) {
            namespaces.put(name, new NamespaceDetail(summary, nodes, Duration.ofSeconds(5), Duration.ofSeconds(15)));
        }
        listeners.forEach(listener -> listener.accept(name));
    }

    private static int count(Collection<NodeView> nodes, NodeState state) {
        return (int) nodes.stream().filter(node -> node.state() == state).count();
    }

    public static NodeView node(int id) {
        return node(id, NodeState.ACTIVE, Duration.ofMillis(400L * id % 4_900), Map.of("zone", "north"));
    }

    public static NodeView leader(int id) {
        return copy(node(id), true, Optional.empty());
    }

    /**
     * Returns a copy of {@code node} that, about four minutes ago, reported {@code leader} to the gateway as the leader
     * of its cluster.
     */
    public static NodeView withLeaderClaim(
            NodeView node, int leader, long term, boolean matchesRegistry, String refusal) {
        LeaderClaim claim =
                new LeaderClaim(leader, term, Instant.now().minusSeconds(250), matchesRegistry, refusal, false);
        return copy(node, node.leader(), Optional.of(claim));
    }

    private static NodeView copy(NodeView node, boolean isLeader, Optional<LeaderClaim> claim) {
        return new NodeView(
                node.id(),
                node.host(),
                node.port(),
                node.state(),
                isLeader,
                isLeader,
                node.capabilities(),
                node.metadata(),
                node.joinedAt(),
                node.lastSeen(),
                node.heartbeatAge(),
                node.revision(),
                claim,
                node.likelyCause(),
                node.readiness());
    }

    public static NodeView node(int id, NodeState state, Duration heartbeatAge, Map<String, String> metadata) {
        return new NodeView(
                id,
                "10.0.0." + id,
                50_051,
                state,
                false,
                false,
                List.of("voter", "storage"),
                metadata,
                Instant.now().minusSeconds(4_000),
                Instant.now().minus(heartbeatAge),
                heartbeatAge,
                id,
                Optional.empty(),
                Optional.empty(),
                state == NodeState.FAILED
                        ? new NodeReadiness(false, false, true, Optional.empty())
                        : NodeReadiness.READY_MEMBER);
    }
}
