package io.rollcall.server.registry.health;

import com.google.common.collect.Comparators;
import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.rollcall.protocol.NodeState;
import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.ClusterKind;
import io.rollcall.server.registry.Departure;
import io.rollcall.server.registry.Machine;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.Software;
import io.rollcall.server.registry.leader.LeaderConflict;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The health of a cluster and the states of its nodes, in one snapshot of a namespace (H1). The console, the command
 * line, the APIs and the metrics all show this result. Immutable.
 *
 * <p>The <em>members</em> are the leader-eligible nodes. A member with a disk that has stopped or failed is
 * <em>missing</em>: the cluster still expects it, even after it has left the node list. Nodes that are not
 * leader-eligible, such as listed services, appear in the counts. If the namespace has members, however, only the
 * members determine whether the cluster is down.
 *
 * <p>Some rules differ between clusters, and depend on the {@link ClusterKind}.
 */
public final class ClusterHealth {
    private static final Duration TRANSITION_TIME = Duration.ofSeconds(10);

    private final NamespaceState state;
    private final boolean isCurrent;
    private final IntFunction<Machine> machines;

    /** The nodes that are not ready, by node ID. */
    private final Map<Integer, NodeHealth> notReady = new TreeMap<>();

    /** The nodes that are expected, but not ready. */
    private final List<NodeHealth> awaited = new ArrayList<>();

    private final Multiset<NodeState> counts = EnumMultiset.create(NodeState.class);

    /** The leader-eligible nodes among {@link #awaited}. */
    private final List<NodeHealth> awaitedEligible = new ArrayList<>();

    /** The latest crash of each node that is in a restart loop, by node ID. */
    private final SortedMap<Integer, Departure> restartLoops = new TreeMap<>();

    private final long readyMembers;
    private final Health health;
    private final Optional<Instant> since;
    private final Software software;

    /**
     * The time at which this result becomes outdated even if the namespace does not change. Two things depend on time
     * alone: a node stops counting as being in a restart loop, and the cluster stops expecting an ephemeral node that
     * sends no heartbeats.
     */
    private Instant validUntil = Instant.MAX;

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
        this(state, isCurrent, node -> Machine.UNKNOWN, now);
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
        readyMembers = state.activeMembers().count();
        Instant lastRetirement = addMissingMembers();
        boolean hasMissingDisk = !awaitedEligible.isEmpty();
        software = findSoftware();
        EphemeralNodes ephemeral = new EphemeralNodes(state, machines);
        state.nodes().values().forEach(node -> addListed(node, ephemeral, now));
        state.liveNodes().forEach(node -> addRestartLoop(node, now));
        if (readyMembers == 0 && !hasMissingDisk && hasFinishedAt(lastRetirement)) {
            awaitedEligible.clear();
            awaited.removeIf(node ->
                    wasSilentAt(node, lastRetirement) && machine(node.id()).isEphemeral());
        }
        awaited.addAll(awaitedEligible);
        awaited.sort(Comparator.comparing(NodeHealth::id));
        health = isCurrent ? decide() : Health.UNKNOWN;
        since = isCurrent && expected() > 0 ? faultTimes().min(Comparator.naturalOrder()) : Optional.empty();
    }

    /**
     * Adds the missing members, which have a disk but hold no lease.
     *
     * @return the latest time at which a member left the cluster permanently, or {@link Instant#MIN} if none has
     */
    private Instant addMissingMembers() {
        Instant lastRetirement = Instant.MIN;
        for (NodeId id : state.endedSessions().byNode().keySet()) {
            Departure departure = state.endedSessions().departureOf(id).orElse(null);
            if (departure == null) {
                continue;
            }
            // A member counts as having returned only if its node ID has a leader-eligible session. A service that is
            // not leader-eligible could use the member's credentials to register under the same ID, and the member
            // itself would still be missing.
            boolean hasReturned = state.live(id)
                    .filter(node -> node.role().isLeaderEligible())
                    .isPresent();
            if (departure.isMissingFrom(state.bootstrap()) && !hasReturned) {
                awaitedEligible.add(add(NodeHealth.of(id, departure)));
            } else if (departure.kind() == Departure.Kind.RETIRED) {
                lastRetirement = Comparators.max(lastRetirement, departure.since());
            }
        }
        return lastRetirement;
    }

    /**
     * Determines which software the cluster runs, by examining one node. The first choice is a ready member, the second
     * is a missing member, and the last is any node in the node list. Missing members take precedence over that last
     * group so that, during an outage, a newly registered node or service cannot change the cluster's
     * {@link ClusterKind}.
     */
    private Software findSoftware() {
        Optional<Software> ofMissingMember = awaitedEligible.stream()
                .min(Comparator.comparing(NodeHealth::id))
                .flatMap(member -> state.endedSessions().departureOf(NodeId.of(member.id())))
                .map(Departure::software);
        return softwareOfFirst(state.activeMembers())
                .or(() -> ofMissingMember)
                .or(() -> softwareOfFirst(state.nodes().values().stream()
                        .filter(node -> node.role().isLeaderEligible())))
                .or(() -> softwareOfFirst(state.nodes().values().stream()))
                .orElse(Software.UNKNOWN);
    }

    private Optional<Software> softwareOfFirst(Stream<Node> nodes) {
        return nodes.findFirst().map(node -> Software.of(node.details(), state.bootstrap()));
    }

    private void addListed(Node node, EphemeralNodes ephemeral, Instant now) {
        if (notReady.containsKey(node.id().value())) {
            return;
        }
        if (NodeHealth.stateOf(node, state) == NodeState.READY) {
            counts.add(NodeState.READY);
            return;
        }
        NodeHealth found = add(NodeHealth.of(node, state, readyMembers > 0));
        boolean isFromEarlierCluster = !node.isLive()
                && hasBeenMember(node.id())
                && node.epoch() != state.bootstrap().epoch();
        boolean isOfAnotherRun = node.role().isJoining() && state.bootstrap().excludes(node);
        Instant expectedUntil = ephemeral.expectedUntil(found);
        if (!isFromEarlierCluster && !isOfAnotherRun && now.isBefore(expectedUntil)) {
            validUntil = Comparators.min(validUntil, expectedUntil);
            (node.role().isLeaderEligible() ? awaitedEligible : awaited).add(found);
        }
    }

    /**
     * Notes a node that keeps crashing. Such a node may be ready between its crashes, so its present state alone would
     * make the cluster look healthy most of the time.
     */
    private void addRestartLoop(Node node, Instant now) {
        Optional<Departure> last = state.endedSessions().departureOf(node.id());
        last.flatMap(departure -> departure.restartLoopEnd(node))
                .filter(end -> now.isBefore(end) && !node.role().isJoining())
                .ifPresent(end -> {
                    restartLoops.put(node.id().value(), last.orElseThrow());
                    validUntil = Comparators.min(validUntil, end);
                });
    }

    /**
     * Returns whether the node is a member, or was a member with a disk in its last session. The current role is not
     * enough, because a member with a disk registers as joining whenever it restarts.
     */
    private boolean hasBeenMember(NodeId id) {
        return state.node(id).filter(node -> node.role().isMember()).isPresent()
                || state.endedSessions()
                        .departureOf(id)
                        .filter(Departure::hasDisk)
                        .isPresent();
    }

    private NodeHealth add(NodeHealth node) {
        counts.add(node.state());
        notReady.put(node.id(), node);
        return node;
    }

    /**
     * Returns whether the cluster has finished its work, although some members have failed instead of leaving. For
     * example, a job loses some workers, and the remaining workers complete the job and leave. Such a job must not be
     * shown as down.
     *
     * <p>The cluster counts as finished if all failed members had stopped sending heartbeats before
     * {@code lastRetirement}, which is the time at which the last running member left.
     */
    private boolean hasFinishedAt(Instant lastRetirement) {
        return awaitedEligible.stream().allMatch(node -> wasSilentAt(node, lastRetirement));
    }

    private static boolean wasSilentAt(NodeHealth node, Instant time) {
        return node.reason() == NodeHealth.Reason.NO_HEARTBEATS && node.since().isBefore(time);
    }

    private Health decide() {
        if (expected() == 0) {
            return waitingForAnotherRun().isEmpty() ? Health.EMPTY : Health.FORMING;
        } else if (faultTimes().findAny().isEmpty()) {
            return awaited.isEmpty() && !isBetweenRounds() ? Health.HEALTHY : Health.FORMING;
        }
        boolean isServing = awaitedEligible.isEmpty() ? ready() > 0 : readyMembers > 0;
        return isServing && !isRaftGroupWithoutLeader() ? Health.DEGRADED : Health.DOWN;
    }

    /** Returns when each of the present faults began. */
    private Stream<Instant> faultTimes() {
        Stream.Builder<Instant> times = Stream.builder();
        awaited.stream()
                .filter(node -> node.reason().isFault())
                .map(NodeHealth::since)
                .forEach(times);
        restartLoops.values().stream().map(Departure::since).forEach(times);
        Optional.ofNullable(state.leader().conflict())
                .map(LeaderConflict::since)
                .ifPresent(times);
        if (isLeaderMissing()) {
            times.add(state.leader().since());
        }
        return times.build();
    }

    /**
     * Returns whether the cluster has ready members but no leader. This is false for a cluster that has never reported
     * a term, because such a cluster may not need a leader.
     */
    public boolean isLeaderMissing() {
        return readyMembers > 0 && state.leader().term() > 0 && state.leader().leader() == null && !isBetweenRounds();
    }

    /**
     * Returns whether this is a torchrun job whose agents are gathering for a round or are finishing. The job has no
     * leader at those times, which is normal. Any other cluster that has a term but no leader counts as having lost its
     * leader. Without this check, that would apply even to a new job, because the namespace still has the term that the
     * previous job reported.
     */
    private boolean isBetweenRounds() {
        return kind() == ClusterKind.TORCHRUN
                && readyMembers > 0
                && state.leader().leader() == null;
    }

    /**
     * Returns whether a cluster with an embedded Raft library appears to have lost its quorum. Unlike supervised
     * servers, its members keep reporting that they are ready without a quorum. The only sign of a lost quorum is
     * therefore that the cluster has no active leader.
     *
     * <p>While a majority of the members is ready, there are two exceptions, in which the result is false. If the last
     * leader is not ready, the majority may be electing a new one. If some member has stopped sending heartbeats, that
     * member may be the leader, and may only have lost its connection to the gateway.
     */
    private boolean isRaftGroupWithoutLeader() {
        boolean isElectedAway = awaitedMembers()
                .anyMatch(node -> NodeId.of(node.id()).equals(state.leader().elected()));
        boolean mayHaveLeader = awaitedMembers().count() < readyMembers && (isElectedAway || hasSilentMember());
        return kind() == ClusterKind.EMBEDDED_RAFT
                && state.leader().term() > 0
                && readyMembers > 0
                && !mayHaveLeader
                && state.leaderNode()
                        .filter(node -> node.status() == NodeStatus.ACTIVE)
                        .isEmpty();
    }

    /**
     * Returns whether at least half of the members cannot vote, because they have stopped, failed or gone silent, or
     * because they must first be admitted again.
     */
    public boolean lacksMajority() {
        long unable = awaitedMembers()
                .filter(node -> node.reason().isAbsence() || awaitsAdmission(node))
                .count();
        return 2 * unable >= awaitedMembers().count() + readyMembers;
    }

    /**
     * Returns whether a supervised member is joining, and its server has not restarted with its own data. That is
     * usually an empty replacement, which the other members can admit only while they have a quorum. Counting it as a
     * voter would hide a lost quorum, and put the blame on the members that have kept running.
     */
    private boolean awaitsAdmission(NodeHealth member) {
        return kind() == ClusterKind.SUPERVISED
                && state.live(NodeId.of(member.id()))
                        .filter(node -> node.role().isJoining())
                        .filter(node ->
                                !SupervisorStatus.of(node.details().metadata()).isRestart())
                        .isPresent();
    }

    /** Returns whether some members are running, but are too few to serve. */
    public boolean hasLostQuorum() {
        boolean isAnyRunning = readyMembers > 0
                || awaitedMembers().anyMatch(node -> !node.reason().isAbsence());
        return health == Health.DOWN
                && kind().needsQuorum()
                && isAnyRunning
                && awaitedMembers().findAny().isPresent()
                && lacksMajority();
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
        return since;
    }

    /**
     * Returns whether each fault is a step that an orderly stop or start also passes through, and has lasted less than
     * {@link #TRANSITION_TIME}. A member may declare itself unready just before it leaves, as a legacy client does in
     * {@code shutdown()}. The first node of the next run finds no ready member until it has requested a new epoch.
     * Neither applies to a cluster with disks, which expects its members to return.
     */
    public boolean isInTransition(Instant now) {
        long steps = awaited.stream()
                .filter(node -> node.reason() == NodeHealth.Reason.NO_READY_MEMBER || mayBeLeaving(node))
                .filter(node -> now.isBefore(node.since().plus(TRANSITION_TIME)))
                .count();
        return !state.bootstrap().hasDisks()
                && steps > 0
                && steps == faultTimes().count();
    }

    private boolean mayBeLeaving(NodeHealth node) {
        return node.message().isEmpty()
                && state.live(NodeId.of(node.id()))
                        .filter(live -> live.role().isUnready())
                        .isPresent();
    }

    public int ready() {
        return count(NodeState.READY);
    }

    /**
     * Returns how many nodes should be ready. The count excludes failed members of an earlier epoch, nodes that wait
     * for another run, and ephemeral nodes that have disappeared.
     */
    public int expected() {
        return ready() + awaited.size();
    }

    /** Returns the number of nodes in the node list, plus the missing members that are no longer in that list. */
    public int total() {
        return ready() + notReady.size();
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
                : Stream.concat(ready, notReady()).sorted(Comparator.comparing(NodeHealth::id));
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
        return awaited.stream();
    }

    /**
     * Returns the latest crash of each node in a restart loop, by node ID. Omits the nodes that are joining right now,
     * because {@link NodeHealth#reason} already describes their problem.
     */
    public SortedMap<Integer, Departure> restartLoops() {
        return restartLoops;
    }

    /** Returns the nodes that wait for the end of the current run, ordered by ID (B10). */
    public List<NodeHealth> waitingForAnotherRun() {
        return notReady()
                .filter(node -> node.reason() == NodeHealth.Reason.WAITING_FOR_ANOTHER_RUN)
                .toList();
    }

    /** Returns the expected members that are not ready. Nodes that are joining for the first time are excluded. */
    public Stream<NodeHealth> awaitedMembers() {
        return awaitedEligible.stream().filter(node -> hasBeenMember(NodeId.of(node.id())));
    }

    public boolean hasSilentMember() {
        return awaitedMembers().anyMatch(node -> node.reason() == NodeHealth.Reason.NO_HEARTBEATS);
    }
}
