package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of one namespace at one revision. Immutable. The maps are persistent data structures, so a registration
 * copies only a small part of each map, however large the cluster is. The rest is shared with the previous state.
 *
 * <p>For example, suppose that node 1 creates a cluster, node 2 joins it, node 1 is reported as leader for term 7, and
 * node 2's lease expires. The state then includes:
 *
 * <pre>
 *   bootstrap       epoch 1, bootstrapped by node 1, confirmed
 *   leader          node 1 in term 7
 *   nodes           node 1 (active), node 2 (failed)
 *   endedSessions   one expired session of node 2
 *   totals          no suspected node, one failed node
 * </pre>
 *
 * @param revision increases by one with each change. It starts at 0, unless the gateway has forgotten a deleted
 *     name (see {@link Registry#startAt})
 * @param branches the branch (a line of history, like a PostgreSQL timeline) on which each revision was created; see
 *     {@link Branches}
 */
public record NamespaceState(
        long revision,
        Bootstrap bootstrap,
        LeaderRegister leader,
        NodeMap nodes,
        EndedSessions endedSessions,
        Totals totals,
        Branches branches) {
    /**
     * Counts and sizes that are summed over all nodes. They are updated with every change, so that a query does not
     * have to visit every node.
     */
    public record Totals(int suspected, int failed, long detailBytes, long detailMemory) {
        private static final Totals ZERO = new Totals(0, 0, 0, 0);

        /**
         * Returns the totals after one node has changed. {@code before} is null if the node was added, and
         * {@code after} is null if it was removed.
         */
        private Totals afterChange(@Nullable Node before, @Nullable Node after) {
            return new Totals(
                    suspected + countIf(after, NodeStatus.SUSPECTED) - countIf(before, NodeStatus.SUSPECTED),
                    failed + countIf(after, NodeStatus.FAILED) - countIf(before, NodeStatus.FAILED),
                    detailBytes + growth(before, after, NodeDetails::bytes),
                    detailMemory + growth(before, after, NodeDetails::estimatedBytes));
        }
    }

    /** Returns the state of a namespace in which no node has ever registered. */
    public static NamespaceState empty(Instant now) {
        return empty(0, Branches.none(), now);
    }

    static NamespaceState empty(long revision, Branches branches, Instant now) {
        LeaderRegister leader = LeaderRegister.empty(now);
        return of(revision, Bootstrap.open(1), leader, NodeMap.empty(), EndedSessions.none(), branches);
    }

    /** Returns the empty state with which a namespace begins at a later revision (see {@link Registry#startAt}). */
    NamespaceState restartedAt(long firstRevision, Instant now) {
        return empty(firstRevision, Branches.none().startedAs(branches.current()), now);
    }

    /** Returns whether this state was committed, which is not so for a namespace that has never changed. */
    boolean isStored() {
        return !branches.oldestFirst().isEmpty();
    }

    /**
     * Creates a state from values loaded from the store, and computes the node counts and the total size of the node
     * details.
     */
    public static NamespaceState of(
            long revision,
            Bootstrap bootstrap,
            LeaderRegister leader,
            NodeMap nodes,
            EndedSessions endedSessions,
            Branches branches) {
        Totals totals = Totals.ZERO;
        for (Node node : nodes.values()) {
            totals = totals.afterChange(null, node);
        }
        return new NamespaceState(revision, bootstrap, leader, nodes, endedSessions, totals, branches);
    }

    /**
     * Returns a copy in which future changes belong to the given branch (a line of history, like a PostgreSQL
     * timeline). See {@link RegistryStore#branch}.
     */
    public NamespaceState startedAs(long branch) {
        return new NamespaceState(
                revision, bootstrap, leader, nodes, endedSessions, totals, branches.startedAs(branch));
    }

    /**
     * Returns the number of the {@linkplain Branches branch} on which the current revision was created, or 0 if the
     * branch is unknown.
     */
    public long branch() {
        return branches.of(revision);
    }

    /**
     * Returns the number of the {@linkplain Branches branch} on which an earlier revision was created, or 0 if the
     * branch is no longer known.
     */
    public long branchOf(long earlierRevision) {
        return branches.of(earlierRevision);
    }

    /** Returns whether this state's history contains the given revision on the given branch. */
    boolean has(long branch, long knownRevision) {
        return knownRevision <= revision && branches.has(branch, knownRevision);
    }

    public Optional<Node> node(NodeId id) {
        return Optional.ofNullable(nodes.get(id));
    }

    /** Returns the node if its lease has not expired. */
    public Optional<Node> live(NodeId id) {
        return node(id).filter(Node::isLive);
    }

    /**
     * Returns the node that the session belongs to, or empty if the session has been replaced or has otherwise ended.
     */
    public Optional<Node> live(Session session) {
        return live(session.node()).filter(node -> node.session().equals(session));
    }

    /** Returns the node if it is live and its current session has the given incarnation number. */
    public Optional<Node> live(NodeId id, long incarnationNumber) {
        return live(id).filter(node -> node.session().incarnation().matches(incarnationNumber));
    }

    /** Returns the nodes whose lease has not expired, ordered by id. */
    public Stream<Node> liveNodes() {
        return nodes.values().stream().filter(Node::isLive);
    }

    /** Returns whether a node that registered now would find no trace of an earlier node or cluster. */
    public boolean isEmpty() {
        return nodes.size() == 0
                && endedSessions.byNode().isEmpty()
                && bootstrap.with(Precautions.NONE).equals(Bootstrap.open(1))
                && bootstrap.restored().filter(Restored::preventsGrant).isEmpty()
                && leader.term() == 0;
    }

    public int liveCount() {
        return nodes.size() - failed();
    }

    /** Returns the number of suspected nodes. */
    public int suspected() {
        return totals.suspected;
    }

    /** Returns the number of failed nodes. */
    public int failed() {
        return totals.failed;
    }

    /** Returns the total size in bytes of the hosts, capabilities and metadata of all nodes. */
    public long detailBytes() {
        return totals.detailBytes;
    }

    /**
     * Returns the approximate memory that the hosts, capabilities and metadata of all nodes use, in bytes. Unlike
     * {@link #detailBytes}, this includes the JVM's overhead for each string.
     */
    public long detailMemory() {
        return totals.detailMemory;
    }

    /** Returns the node that is currently the leader, if there is one. */
    public Optional<Node> leaderNode() {
        return leader.current().flatMap(this::live);
    }

    /** Returns the bootstrap node if it uses the ready step and has not reported ready yet. */
    public Optional<Node> joiningBootstrapNode() {
        return bootstrap.confirmed()
                ? Optional.empty()
                : Optional.ofNullable(bootstrap.bootstrapNode())
                        .flatMap(this::live)
                        .filter(node -> node.role().isJoining());
    }

    /**
     * Returns whether a live node may receive traffic. If the node uses the ready step, it must have reported ready.
     *
     * <p>A leader-eligible node must meet two more conditions. The bootstrap node must no longer be joining (B3). The
     * node must also have registered in the current epoch, because a node from an earlier epoch may still be serving
     * the previous cluster (B7).
     */
    public boolean isReady(Node node) {
        return node.role() == NodeRole.INELIGIBLE
                || (node.role() == NodeRole.MEMBER
                        && node.epoch() == bootstrap.epoch()
                        && joiningBootstrapNode().isEmpty());
    }

    /** Returns the live nodes that may receive traffic, ordered by id. */
    public Stream<Node> readyNodes() {
        return liveNodes().filter(this::isReady);
    }

    /** Returns the ready, leader-eligible nodes that are not suspected. */
    public Stream<Node> activeMembers() {
        return readyNodes().filter(node -> node.role() == NodeRole.MEMBER && node.status() == NodeStatus.ACTIVE);
    }

    /** Returns the node IDs that the cluster's supervisors have listed in {@code --members}. */
    public Set<Integer> listedMemberIds() {
        return ListedMembers.of(bootstrap);
    }

    /** Returns whether the node is listed, or counts as a member that is missing. */
    public boolean shows(NodeId id) {
        return node(id).isPresent()
                || endedSessions
                        .departureOf(id)
                        .filter(departure -> departure.kind() != Departure.Kind.RETIRED)
                        .isPresent();
    }

    /** Returns whether the cluster of the current epoch was bootstrapped, but no member holds a lease (B4). */
    public boolean isClusterGone() {
        return bootstrap.confirmed() && liveMembers().findAny().isEmpty();
    }

    /**
     * Returns whether a member of a later epoch would be no surprise, and is therefore adopted under any policy (B7). A
     * confirmed epoch gives way after a restore, while nodes are still awaited or none of its own members is active
     * (B11).
     */
    public boolean expectsLaterEpoch() {
        return !bootstrap.confirmed()
                || bootstrap
                        .restored()
                        .filter(restored -> restored.preventsGrant()
                                || liveMembers().noneMatch(it -> it.status() == NodeStatus.ACTIVE))
                        .isPresent();
    }

    /** Returns the ready and unready members of the current epoch that hold a lease. */
    Stream<Node> liveMembers() {
        return liveNodes().filter(node -> node.role().isMember() && node.epoch() == bootstrap.epoch());
    }

    /**
     * Returns whether any session of this node ID has ever been a member, in any epoch. Sessions of legacy clients do
     * not count.
     *
     * <p>Only a current or former member may recover a confirmed cluster, that is, form it again from its own data
     * (S4). The result stays true after an operator has reset the cluster, or has revoked or removed the node, so that
     * a recovery is still possible if that action was a mistake.
     */
    boolean hasEverBeenMember(NodeId id) {
        return live(id).filter(node -> node.role().isMember() && !node.isLegacy())
                        .isPresent()
                || endedSessions.of(id).stream().anyMatch(SessionEnd::hasBeenMember);
    }

    /** Returns the state after a node has changed, or has been removed if {@code node} is null. */
    NamespaceState withNode(NodeId id, @Nullable Node node, Optional<SessionEnd> ended, long newRevision) {
        return new NamespaceState(
                newRevision,
                bootstrap,
                leader,
                node == null ? nodes.minus(id) : nodes.plus(node),
                ended.map(end -> endedSessions.plus(id, end)).orElse(endedSessions),
                totals.afterChange(nodes.get(id), node),
                branches.with(newRevision));
    }

    NamespaceState with(LeaderRegister newLeader, long newRevision) {
        return new NamespaceState(
                newRevision, bootstrap, newLeader, nodes, endedSessions, totals, branches.with(newRevision));
    }

    NamespaceState with(Bootstrap newBootstrap, long newRevision) {
        return new NamespaceState(
                newRevision, newBootstrap, leader, nodes, endedSessions, totals, branches.with(newRevision));
    }

    /**
     * Returns the number of bytes by which a node's details grew. The result is negative if they shrank. Most updates
     * change only the node's status, so this method returns 0 without measuring the details if they are unchanged.
     */
    private static int growth(@Nullable Node before, @Nullable Node after, ToIntFunction<NodeDetails> measure) {
        boolean isSame = before != null && after != null && before.details().equals(after.details());
        return isSame ? 0 : size(after, measure) - size(before, measure);
    }

    private static int size(@Nullable Node node, ToIntFunction<NodeDetails> measure) {
        return node == null ? 0 : measure.applyAsInt(node.details());
    }

    private static int countIf(@Nullable Node node, NodeStatus status) {
        return node != null && node.status() == status ? 1 : 0;
    }
}
