package io.rollcall.server.registry;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a joining node must wait for before it may start a new cluster in the next epoch (B3, B4). {@link RequestEpoch}
 * decides when a wait is over, and {@code EpochWaitAdvice} puts it into words.
 */
public sealed interface EpochWait {

    /** The most members that a node probes at once, which bounds the size of a response and the time of the probes. */
    int MAX_PROBED = 1_024;

    /** No node has the grant, or its holder does not use the ready step. The next registration or report decides. */
    record Grant() implements EpochWait {}

    /** The holder of the grant, or a member, still holds a lease, so the current cluster may be running. */
    record Lease(Node holder) implements EpochWait {}

    /** Why only an operator's reset can end an epoch. */
    enum ResetCause {
        POLICY,
        DISKS
    }

    /**
     * Only a reset ends the epoch, so the node waits for a member to return.
     *
     * @param example one of the members, if any is known
     */
    record Reset(ResetCause cause, Optional<NodeId> example) implements EpochWait {}

    /** Only a reset ends the epoch, and all members have left permanently, so none will return with the data. */
    record Retired(ResetCause cause) implements EpochWait {}

    /** The recorded cluster is gone, and that of a refused member of a later epoch must now take its place. */
    record Adoption(LaterEpoch later) implements EpochWait {}

    /** The namespace was restored, and a cluster that the backup does not show may be running (B11). */
    record Restore(Restored restored) implements EpochWait {}

    /** The process of a former member may still exist on the machine of a waiting node. */
    record ProcessEnd(FormerMember.Local member) implements EpochWait {}

    /** The waiting node must try to connect to former members. */
    sealed interface Probes extends EpochWait {
        /** Returns at most {@value #MAX_PROBED} members, ordered by node ID. */
        List<FormerMember> members();

        /** Returns whether other members must be probed after these. */
        boolean hasMore();

        /**
         * Returns a hash of the sessions to probe, which the waiting node sends back after its probes have failed. If a
         * member returns and expires again in the meantime, the hash changes, and the node must probe again.
         */
        default long id() {
            Hasher hasher = Hashing.sha256().newHasher();
            for (FormerMember member : members()) {
                Session session = member.stored().session();
                hasher.putInt(session.node().value())
                        .putLong(session.incarnation().number());
            }
            return hasher.hash().asLong();
        }
    }

    /**
     * Members may only be cut off from the gateway. To give them time to return, the waiting node must stay connected
     * for a node timeout before it probes them. There may be none to probe.
     */
    record Return(List<FormerMember> members, boolean hasMore) implements Probes {}

    /** The members have exited, so the waiting node may look for their servers at once. */
    record ServerStop(List<FormerMember> members, boolean hasMore) implements Probes {}

    /**
     * Returns what a joining node must wait for, or empty if the next epoch may start immediately. Scans the
     * namespace's nodes.
     */
    static Optional<EpochWait> in(NamespaceState state, BootstrapPolicy policy) {
        Bootstrap bootstrap = state.bootstrap();
        if (!bootstrap.confirmed()) {
            return Optional.of(
                    state.joiningBootstrapNode().<EpochWait>map(Lease::new).orElseGet(Grant::new));
        }
        // The member that was suspected last usually expires last.
        Optional<Node> member = state.liveMembers().max(Comparator.comparingLong(Node::revision));
        if (bootstrap.needsReset(policy)) {
            return Optional.of(forReset(state, member));
        }
        return member.<EpochWait>map(Lease::new)
                .or(() -> bootstrap.restored().filter(Restored::preventsGrant).map(Restore::new))
                .or(() -> forFormerMembers(state))
                .or(() -> Optional.ofNullable(bootstrap.precautions().laterEpoch())
                        .map(Adoption::new));
    }

    private static EpochWait forReset(NamespaceState state, Optional<Node> member) {
        ResetCause cause = state.bootstrap().hasDisks() ? ResetCause.DISKS : ResetCause.POLICY;
        if (haveAllMembersRetired(state)) {
            return new Retired(cause);
        }
        Optional<Session> example = member.map(Node::session)
                .or(() -> ExpiredMember.allIn(state).stream().findFirst().map(ExpiredMember::session));
        return new Reset(cause, example.map(Session::node));
    }

    /**
     * Returns whether every member has left permanently. A member with a disk must have been retired (H1). For a member
     * without a disk, it is enough to have deregistered.
     */
    private static boolean haveAllMembersRetired(NamespaceState state) {
        Bootstrap bootstrap = state.bootstrap();
        Session creator = bootstrap.bootstrapNode();
        // Finding no remaining member does not prove that all have retired, because the registry may not know the
        // members yet. That happens if it has just learned of the cluster from a returning node (B7), or if a recovery
        // has just begun (S4). To exclude those cases, require that the node that created the cluster has registered as
        // a member at some point.
        if (!state.isClusterGone() || creator == null || !state.hasEverBeenMember(creator.node())) {
            return false;
        }
        return bootstrap.hasDisks()
                ? state.endedSessions().byNode().keySet().stream()
                        .flatMap(id -> state.endedSessions().departureOf(id).stream())
                        .noneMatch(departure -> departure.isMissingFrom(bootstrap))
                : ExpiredMember.allIn(state).isEmpty();
    }

    private static Optional<EpochWait> forFormerMembers(NamespaceState state) {
        List<FormerMember> members = FormerMember.allIn(state);
        for (FormerMember member : members) {
            if (member instanceof FormerMember.Local local) {
                return Optional.of(new ProcessEnd(local));
            }
        }
        List<FormerMember> toProbe = members.stream()
                .filter(member -> !(member instanceof FormerMember.Displaced))
                .toList();
        List<FormerMember> exited =
                toProbe.stream().filter(member -> !member.mayReturn()).toList();
        boolean hasMore = toProbe.size() > MAX_PROBED;
        // A cluster that the registry learned of from a returning member (B7) has no bootstrap node. It may have other
        // members that the registry has never seen, and that need time to return.
        boolean mayReturn =
                state.bootstrap().bootstrapNode() == null || members.stream().anyMatch(FormerMember::mayReturn);
        if (!exited.isEmpty() && (hasMore || !mayReturn)) {
            return Optional.of(new ServerStop(firstBatchOf(exited), hasMore));
        }
        return mayReturn ? Optional.of(new Return(firstBatchOf(toProbe), hasMore)) : Optional.empty();
    }

    private static List<FormerMember> firstBatchOf(List<FormerMember> members) {
        return members.subList(0, Math.min(members.size(), MAX_PROBED));
    }
}
