package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The bootstrap state of a cluster. In each epoch, one node receives the bootstrap grant, which is the permission to
 * create the cluster. {@link BootstrapDecision} decides which node that is.
 *
 * <p>The state is <em>open</em> (no node has the grant), <em>granted</em> (one node, the <em>holder</em>, has it), or
 * <em>confirmed</em> (the cluster is known to exist). It changes as follows:
 *
 * <ul>
 * <li>An open state becomes granted when the first leader-eligible node registers.
 * <li>If the holder uses the ready step, its ready report confirms the grant. If its session ends before that report,
 *     the next epoch starts in the open state.
 * <li>If the holder does not use the ready step, a leader report or the registration of a second node confirms the
 *     grant. If the holder's session ends before that, the next leader-eligible node that registers receives a new
 *     grant in the next epoch.
 * <li>An open or granted state becomes confirmed when a node registers as a member of a cluster that already exists.
 *     This voids any grant.
 * <li>Under the policy when-empty, a confirmed epoch ends when its cluster is gone and a node is waiting to join. The
 *     next epoch starts in the open state.
 * <li>In any state, an operator's reset starts the next epoch in the open state.
 * <li>In any state, a member can form the cluster again from its data. This starts a later epoch in the confirmed
 *     state.
 * <li>A member of a later epoch also replaces a confirmed state after a {@linkplain Restored restore}, and under the
 *     policy when-empty if the recorded cluster is gone.
 * </ul>
 *
 * @param epoch the number of this bootstrap attempt, starting at 1
 * @param bootstrapNode the session that holds this epoch's grant. Null if there has been no grant yet, or if the
 *     cluster was bootstrapped before this registry existed
 * @param confirmed whether the bootstrap is final, so that no other node can receive a grant in this epoch (B4)
 * @param hasDisks whether a member has kept the cluster's state on disk, so that only a reset ends the epoch (B4)
 * @param run the run that the epoch belongs to (B10). Null if that run is unnamed, or if the state is open
 * @param listedMembers the node IDs that the cluster's supervisors have {@linkplain ListedMembers listed}, such as
 *     {@code 1,2,3}, or null if the cluster has no list (S4)
 * @param cautions null if there are no {@link #precautions}, so that the usual state is stored without them
 */
public record Bootstrap(
        long epoch,
        @Nullable Session bootstrapNode,
        boolean confirmed,
        boolean hasDisks,
        @Nullable String run,
        @Nullable String listedMembers,
        @Nullable Precautions cautions) {
    public Bootstrap {
        cautions = Precautions.NONE.equals(cautions) ? null : cautions;
    }

    /** Creates the state of a cluster that has no list of members. */
    public Bootstrap(
            long epoch, @Nullable Session bootstrapNode, boolean confirmed, boolean hasDisks, @Nullable String run) {
        this(epoch, bootstrapNode, confirmed, hasDisks, run, null, null);
    }

    static Bootstrap open(long epoch) {
        return new Bootstrap(epoch, null, false, false, null);
    }

    /** Returns whether the grant is still available: no node has received it, and the cluster is not known to exist. */
    public boolean isOpen() {
        return bootstrapNode == null && !confirmed;
    }

    /** Returns whether a node has received the grant, or the cluster is known to exist. */
    public boolean isInitiated() {
        return !isOpen();
    }

    /** Returns whether only an operator's reset can end this epoch once it is confirmed (B4). */
    public boolean needsReset(BootstrapPolicy policy) {
        return policy == BootstrapPolicy.ONCE || hasDisks;
    }

    /**
     * Returns whether the epoch belongs to a different run than the node does (B10). A node that is not leader-eligible
     * and names no run is never excluded, because such a service is available to every run.
     */
    public boolean excludes(Node node) {
        String nodesRun = node.details().run();
        return isInitiated()
                && !Objects.equals(run, nodesRun)
                && (nodesRun != null || node.role().isLeaderEligible());
    }

    /** Returns a phrase such as "run seed-3". */
    String describeRun() {
        return run == null ? "the unnamed run" : "run " + run;
    }

    Bootstrap grantedTo(Session session, @Nullable String holdersRun) {
        return new Bootstrap(
                bootstrapNode == null ? epoch : Math.addExact(epoch, 1), session, false, false, holdersRun);
    }

    Bootstrap asConfirmed() {
        return new Bootstrap(epoch, bootstrapNode, true, hasDisks, run, listedMembers, cautions);
    }

    /**
     * Returns the state after a node has become a member. If the member has a disk, the state records that permanently
     * for this epoch.
     */
    Bootstrap withMember(boolean hasDisk) {
        return new Bootstrap(epoch, bootstrapNode, confirmed, hasDisks || hasDisk, run, listedMembers, cautions);
    }

    Bootstrap withListedMembers(String ids) {
        return new Bootstrap(epoch, bootstrapNode, confirmed, hasDisks, run, ids, cautions);
    }

    public Precautions precautions() {
        return cautions == null ? Precautions.NONE : cautions;
    }

    Bootstrap with(Precautions changed) {
        return new Bootstrap(epoch, bootstrapNode, confirmed, hasDisks, run, listedMembers, changed);
    }

    public Optional<Restored> restored() {
        return Optional.ofNullable(precautions().restored());
    }

    /** Returns whether this node ID has received the epoch's grant, or has opened the epoch with a recovery. */
    boolean wasStartedBy(NodeId node) {
        return bootstrapNode != null && bootstrapNode.node().equals(node);
    }

    /**
     * Returns the open state of the following epoch. It keeps the listed members until a new cluster starts, because
     * the same machines usually form that cluster, so their IDs must stay reserved (E1).
     */
    Bootstrap next() {
        return new Bootstrap(Math.addExact(epoch, 1), null, false, false, null, listedMembers, null);
    }

    /** Returns the state of a cluster that an unknown node has bootstrapped without this registry. */
    Bootstrap adopted(long membersEpoch, @Nullable String membersRun) {
        Bootstrap adopted = new Bootstrap(membersEpoch, null, true, false, membersRun);
        // After a restore, the member may be outdated too, and other members may still be refused.
        return restored().map(Precautions.NONE::with).map(adopted::with).orElse(adopted);
    }
}
