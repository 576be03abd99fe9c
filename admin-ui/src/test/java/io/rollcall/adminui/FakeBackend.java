package io.rollcall.adminui;

import io.rollcall.net.HostPort;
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

/** A gateway that obeys its test: nothing happens in it unless told, and it tells its listeners at once. */
public final class FakeBackend implements ConsoleBackend {

    private final TreeMap<String, NamespaceDetail> namespaces = new TreeMap<>();
    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();
    private final FakeAdmission admission = new FakeAdmission();
    private final FakeReports reports =
            new FakeReports(name -> namespace(name).map(NamespaceDetail::nodes).orElse(List.of()), admission);
    private final FakeActions actions = new FakeActions(this);
    /** How often somebody asked for all namespaces, one without its nodes, and one with them. */
    final AtomicInteger lists = new AtomicInteger();

    final AtomicInteger summaries = new AtomicInteger();
    final AtomicInteger details = new AtomicInteger();
    /** How many of the next calls of {@link #summary} fail. */
    final AtomicInteger failures = new AtomicInteger();

    private volatile List<Attention> attention = List.of();
    private final FakeOverview overview = new FakeOverview(this);
    volatile boolean isLive = true;
    volatile boolean isReady = true;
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
    public synchronized List<NamespaceSummary> namespaces() {
        lists.incrementAndGet();
        return namespaces.values().stream().map(NamespaceDetail::summary).toList();
    }

    @Override
    public Optional<NamespaceSummary> summary(String name) {
        summaries.incrementAndGet();
        if (failures.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            throw new IllegalStateException("broken on purpose");
        }
        return namespace(name).map(NamespaceDetail::summary);
    }

    @Override
    public synchronized Optional<NamespaceDetail> namespace(String name) {
        details.incrementAndGet();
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
    public String metrics() {
        return "nodes 3\n";
    }

    @Override
    public boolean isLive() {
        return isLive;
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    @Override
    public Subscription onChange(Consumer<String> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    int listeners() {
        return listeners.size();
    }

    /** A namespace of these nodes, whose leader is the one that says it is. */
    public void found(String name, long term, List<NodeView> nodes, Attention... attention) {
        put(name, 1, term, nodes, List.of(attention));
    }

    /**
     * Makes changes without notifying the listeners. The console forwards notifications on a timer, so those of a
     * test's setup could otherwise reach a stream that the test opens later.
     */
    void unannounced(Runnable changes) {
        List<Consumer<String>> muted = List.copyOf(listeners);
        listeners.clear();
        changes.run();
        listeners.addAll(muted);
    }

    /** Of the gateway as a whole. */
    void needsAttention(Attention... about) {
        attention = List.of(about);
        listeners.forEach(listener -> listener.accept(GATEWAY));
    }

    public void change(String name, UnaryOperator<List<NodeView>> change) {
        NamespaceDetail before = namespace(name).orElseThrow();
        NamespaceSummary summary = before.summary();
        put(name, summary.revision() + 1, summary.term(), change.apply(before.nodes()), summary.attention());
    }

    public void join(String name, NodeView node) {
        change(name, nodes -> {
            List<NodeView> more = new ArrayList<>(nodes);
            more.add(node);
            return more;
        });
    }

    void forget(String name) {
        synchronized (this) {
            namespaces.remove(name);
        }
        listeners.forEach(listener -> listener.accept(name));
    }

    private void put(String name, long revision, long term, List<NodeView> nodes, List<Attention> attention) {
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
        return with(node(id), true, Optional.empty());
    }

    /** A node that reported this leader four minutes ago. */
    public static NodeView naming(NodeView node, int leader, long term, boolean isOnRecord, String refusal) {
        LeaderClaim claim = new LeaderClaim(leader, term, Instant.now().minusSeconds(250), isOnRecord, refusal);
        return with(node, node.leader(), Optional.of(claim));
    }

    private static NodeView with(NodeView node, boolean isLeader, Optional<LeaderClaim> claim) {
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
                node.silence(),
                node.revision(),
                claim);
    }

    public static NodeView node(int id, NodeState state, Duration silence, Map<String, String> metadata) {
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
                Instant.now().minus(silence),
                silence,
                id,
                Optional.empty());
    }
}
