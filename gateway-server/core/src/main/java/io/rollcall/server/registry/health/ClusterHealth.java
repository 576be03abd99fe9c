package io.rollcall.server.registry.health;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.rollcall.protocol.NodeState;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.ClusterKind;
import io.rollcall.server.registry.Departure;
import io.rollcall.server.registry.Machine;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.Restored;
import io.rollcall.server.registry.Software;
import io.rollcall.server.registry.health.ExpectationRule.Expected;
import io.rollcall.server.registry.health.ExpectationRule.Standing;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The health of a cluster and the states of its nodes, in one snapshot of a namespace (H1). The console, the command
 * line, the APIs and the metrics all show this result. Immutable.
 *
 * <p>The result follows in three steps. {@link ExpectationRule} decides which nodes should be ready, {@code faultsOf}
 * lists what is wrong, and {@code decide} applies the rules that name the health.
 *
 * <p>The <em>members</em> are the leader-eligible nodes. A member with a disk that has stopped or failed is
 * <em>missing</em>: the cluster still expects it, even after it has left the node list. Nodes that are not
 * leader-eligible, such as listed services, appear in the counts. If the namespace has members, however, only the
 * members determine whether the cluster is down.
 *
 * <p>If members were still running when the cluster was reset, the reset may have been a mistake. When they stop, they
 * therefore count as missing, and the cluster is down instead of empty until a new one begins to form.
 */
public final class ClusterHealth {
    /** How long a cluster may need to elect a leader. */
    public static final Duration ELECTION_TIME = Duration.ofMinutes(1);

    private final NamespaceState state;
    private final boolean isCurrent;
    private final IntFunction<Machine> machines;

    /** The nodes that are not ready, by node ID. */
    private final SortedMap<Integer, NodeHealth> notReady;

    private final Multiset<NodeState> counts;

    /** The nodes that are expected, but not ready, ordered by ID. */
    private final List<Expected> awaited;

    private final Software software;
    private final Members members;

    private final List<FlappingNode> flapping;
    private final List<Fault> faults;
    private final Health health;

    /**
     * The time at which this result becomes outdated even if the namespace does not change. Two things depend on time
     * alone: a node stops counting as flapping, and the cluster stops expecting an ephemeral node that sends no
     * heartbeats.
     */
    private final Instant validUntil;

    /**
     * Caches the most recently computed health of a namespace. That result keeps a whole snapshot of the namespace in
     * memory. The reference is therefore soft, so that the garbage collector can free the snapshot if nobody requests
     * the health again.
     */
    private static final class LastResult {
        private volatile SoftReference<@Nullable ClusterHealth> result = new SoftReference<>(null);
    }

    /** Returns the namespace's present health. Scans the namespace only if the last result is outdated. */
    @SuppressWarnings("ReferenceEquality") // Snapshots are compared by identity.
    public static ClusterHealth of(Registry registry, NamespaceRegistry namespace) {
        boolean isCurrent = isKnownAt(registry);
        NamespaceState state = namespace.state();
        LastResult last = namespace.runtime().get(LastResult.class, LastResult::new);
        ClusterHealth result = last.result.get();
        Instant now = registry.clock().instant();
        if (result == null
                || result.state != state
                || result.isCurrent != isCurrent
                || !now.isBefore(result.validUntil)) {
            result = new ClusterHealth(state, isCurrent, node -> registry.machine(namespace.name(), node), now);
            last.result = new SoftReference<>(result);
        }
        return result;
    }

    /**
     * Returns whether this gateway is currently able to judge the health of clusters (H3). The result is false if the
     * gateway's copy of the registry may be outdated. It is also false while the store is unwritable, because no lease
     * expires then (T4), and a crashed node would still look ready.
     */
    public static boolean isKnownAt(Registry registry) {
        return registry.freshness().age().isZero() && registry.storeHealth().isWritable();
    }

    /** Computes the health of a namespace that has no ephemeral nodes. */
    public ClusterHealth(NamespaceState state, boolean isCurrent, Instant now) {
        this(state, isCurrent, _ -> Machine.UNKNOWN, now);
    }

    /**
     * Computes the health by scanning all nodes and ended sessions.
     *
     * @param isCurrent whether the snapshot is known to be up to date. If it is not, the health is unknown.
     */
    public ClusterHealth(NamespaceState state, boolean isCurrent, IntFunction<Machine> machines, Instant now) {
        this.state = state;
        this.isCurrent = isCurrent;
        this.machines = machines;
        long readyMembers = state.activeMembers().count();
        notReady = NodeHealth.notReadyIn(state, readyMembers > 0);
        counts = countStates(state, notReady);
        awaited = new ExpectationRule(state, machines, now).select(notReady.values());
        software = softwareOf(state, notReady);
        members = new Members(state, software.kind(), readyMembers, membersAmong(awaited, state));
        flapping = FlappingRule.select(state, idsOf(awaited), now);
        faults = faultsOf(state, awaited, members, flapping);
        health = isCurrent ? decide() : Health.UNKNOWN;
        validUntil = Stream.concat(
                        awaited.stream().map(Expected::until), flapping.stream().map(FlappingNode::until))
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }

    /** Applies the rules that name the health. The first that matches decides. */
    private Health decide() {
        int ready = ready();
        boolean areAllFaultsElsewhere = faults.size()
                == awaited.stream()
                        .filter(it -> it.standing() == Standing.FAILED_ELSEWHERE)
                        .count();
        boolean needsMember = awaited.stream().anyMatch(it -> it.standing() == Standing.ELIGIBLE);
        boolean isServing = needsMember ? members.ready() > 0 : ready > 0;

        if (ready == 0 && awaited.isEmpty()) {
            return hasUnlistedWaitingNode() || !waitingForAnotherRun().isEmpty() ? Health.FORMING : Health.EMPTY;
        } else if (faults.isEmpty()) {
            boolean isComplete = awaited.isEmpty() && !members.isBetweenRounds() && !hasUnlistedWaitingNode();
            return isComplete ? Health.HEALTHY : Health.FORMING;
        } else if (areAllFaultsElsewhere) {
            return Health.DEGRADED;
        } else if (!isServing || members.isRaftGroupWithoutLeader()) {
            return Health.DOWN;
        }
        return Health.DEGRADED;
    }

    private static List<Fault> faultsOf(
            NamespaceState state, List<Expected> awaited, Members members, List<FlappingNode> flapping) {
        List<Fault> faults = new ArrayList<>();
        awaited.stream()
                .map(Expected::node)
                .filter(node -> node.reason().isFault())
                .forEach(node -> faults.add(Fault.ofNode(state, node)));
        flapping.forEach(node -> faults.add(Fault.beganAt(node.since())));
        Optional.ofNullable(state.leader().conflict()).ifPresent(it -> faults.add(Fault.beganAt(it.since())));
        if (members.isLeaderMissing()) {
            faults.add(Fault.ofMissingLeader(state));
        }
        return faults;
    }

    private static Multiset<NodeState> countStates(NamespaceState state, Map<Integer, NodeHealth> notReady) {
        Multiset<NodeState> counts = EnumMultiset.create(NodeState.class);
        notReady.values().forEach(node -> counts.add(node.state()));
        long listed = notReady.keySet().stream()
                .filter(id -> state.node(NodeId.of(id)).isPresent())
                .count();
        counts.add(NodeState.READY, state.nodes().size() - (int) listed);
        return counts;
    }

    private static Set<Integer> idsOf(List<Expected> awaited) {
        return awaited.stream().map(it -> it.node().id()).collect(Collectors.toSet());
    }

    private static List<NodeHealth> membersAmong(List<Expected> awaited, NamespaceState state) {
        return awaited.stream()
                .filter(it -> it.standing() == Standing.ELIGIBLE)
                .map(Expected::node)
                .filter(node -> ExpectationRule.hasBeenMember(state, NodeId.of(node.id())))
                .toList();
    }

    /**
     * Determines which software the cluster runs, by examining one node. The first choice is a ready member, the second
     * is a missing member, and the last is any node in the node list. Missing members take precedence over that last
     * group so that, during an outage, a newly registered node or service cannot change the cluster's
     * {@link ClusterKind}.
     */
    private static Software softwareOf(NamespaceState state, SortedMap<Integer, NodeHealth> notReady) {
        Stream<Software> ofMissingMembers = notReady.keySet().stream()
                .flatMap(id -> NodeHealth.missingMember(state, NodeId.of(id)).stream())
                .map(Departure::software);
        Stream<Node> eligible =
                state.nodes().values().stream().filter(node -> node.role().isLeaderEligible());
        return softwareOfFirst(state.activeMembers(), state)
                .or(ofMissingMembers::findFirst)
                .or(() -> softwareOfFirst(eligible, state))
                .or(() -> softwareOfFirst(state.nodes().values().stream(), state))
                .orElse(Software.UNKNOWN);
    }

    private static Optional<Software> softwareOfFirst(Stream<Node> nodes, NamespaceState state) {
        return nodes.findFirst().map(node -> Software.of(node.details(), state.bootstrap()));
    }

    /** Returns the snapshot that this result describes. */
    public NamespaceState state() {
        return state;
    }

    public Health health() {
        return health;
    }

    /**
     * Returns when the oldest of the cluster's current faults began, or empty unless the cluster is down or degraded.
     * Faults that have ended are ignored. During a rolling restart, the result is therefore the time at which the
     * member that is now restarting stopped, and not the start of the whole procedure.
     */
    public Optional<Instant> since() {
        boolean isFaulty = health == Health.DOWN || health == Health.DEGRADED;
        return isFaulty ? faults.stream().map(Fault::since).min(Comparator.naturalOrder()) : Optional.empty();
    }

    /** Returns whether the cluster has faults, but an orderly start or stop may still explain each of them (H5). */
    public boolean isInTransition(Instant now) {
        return !faults.isEmpty() && faults.stream().allMatch(fault -> now.isBefore(fault.toleratedUntil()));
    }

    /** Returns whether two nodes claim to lead a cluster that is not empty. No mute hides that. */
    public boolean hasTwoLeaders() {
        return state.leader().conflict() != null && expected() > 0;
    }

    /** Returns whether a cluster that elects its leader with terms has ready members, but no leader. */
    public boolean isLeaderMissing() {
        return members.isLeaderMissing();
    }

    /** Returns whether at least half of the members cannot vote. */
    public boolean lacksMajority() {
        return members.lacksMajority();
    }

    /** Returns whether the cluster is down although some members are running, because they are too few. */
    public boolean hasLostQuorum() {
        return health == Health.DOWN && members.areTooFew();
    }

    public int ready() {
        return count(NodeState.READY);
    }

    /** Returns how many nodes should be ready, according to {@link ExpectationRule}. */
    public int expected() {
        return ready() + awaited.size();
    }

    /** Returns the number of nodes in the node list, plus the missing members that are no longer in that list. */
    public int total() {
        return counts.size();
    }

    public int count(NodeState nodeState) {
        return counts.count(nodeState);
    }

    /** Returns the total and the count of each state, by the names that the APIs use. */
    public Map<String, Integer> counts() {
        Map<String, Integer> byName = new LinkedHashMap<>(Map.of("total", total()));
        Stream.of(NodeState.values()).forEach(nodeState -> byName.put(nodeState.label(), count(nodeState)));
        return byName;
    }

    /** Returns what the members run, such as "etcd", or an empty string. */
    public String software() {
        return software.name();
    }

    public ClusterKind kind() {
        return software.kind();
    }

    public Machine machine(int id) {
        return machines.apply(id);
    }

    /** Returns the health of a node, or empty if the node is neither in the node list nor a missing member. */
    public Optional<NodeHealth> node(int id) {
        return Optional.ofNullable(notReady.get(id))
                .or(() -> state.node(NodeId.of(id)).map(node -> NodeHealth.of(node, state, true)));
    }

    /** Returns all nodes in the node list and all missing members, ordered by ID. */
    public Stream<NodeHealth> nodes() {
        Stream<NodeHealth> ready = state.nodes().values().stream()
                .filter(node -> !notReady.containsKey(node.id().value()))
                .map(node -> NodeHealth.of(node, state, true));
        return notReady.isEmpty()
                ? ready
                : Stream.concat(ready, notReady()).sorted(Comparator.comparingInt(NodeHealth::id));
    }

    /** Returns the nodes that are not ready, including the missing members, ordered by ID. */
    public Stream<NodeHealth> notReady() {
        return notReady.values().stream();
    }

    /**
     * Returns the sorted IDs of the members that have a disk, whether they are running or missing. The result also
     * includes every member that has stopped because of a reset. Such a member may have a disk, but the registry no
     * longer records that after the reset.
     */
    public List<Integer> membersWithDisks() {
        Bootstrap bootstrap = state.bootstrap();
        Stream<NodeId> running = state.nodes().values().stream()
                .filter(node ->
                        bootstrap.hasDisks() && node.isLive() && node.role().isMember() && !node.isLegacy())
                .map(Node::id);
        Stream<NodeId> missing = state.endedSessions().byNode().keySet().stream()
                .filter(id -> state.endedSessions()
                        .departureOf(id)
                        .filter(departure -> departure.isMissingFrom(bootstrap))
                        .isPresent());
        return Stream.concat(running, missing)
                .map(NodeId::value)
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns the expected nodes that are not ready, ordered by ID. */
    public Stream<NodeHealth> awaited() {
        return awaited.stream().map(Expected::node);
    }

    /** Returns the nodes that keep failing and recovering, ordered by ID. */
    public List<FlappingNode> flapping() {
        return flapping;
    }

    /** Returns the nodes that wait for the end of the current run, ordered by ID (B10). */
    public List<NodeHealth> waitingForAnotherRun() {
        return notReady()
                .filter(node -> node.reason() == NodeHealth.Reason.WAITING_FOR_ANOTHER_RUN)
                .toList();
    }

    /**
     * Returns whether a restored namespace turns away a new node, because it cannot give that node the grant yet (B11).
     */
    public boolean hasUnlistedWaitingNode() {
        Bootstrap bootstrap = state.bootstrap();
        return !bootstrap.confirmed()
                && bootstrap.restored().map(Restored::hasWaitingNode).isPresent();
    }

    /** Returns the expected members that are not ready. Nodes that are joining for the first time are excluded. */
    public Stream<NodeHealth> awaitedMembers() {
        return members.awaited().stream();
    }

    public boolean hasSilentMember() {
        return members.hasSilentMember();
    }
}
