package io.rollcall.server.registry.health;

import io.rollcall.protocol.SupervisorStatus;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.ClusterKind;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.NodeStatus;
import java.util.List;

/**
 * The members of the present epoch, and what follows from them for the cluster's leader and its quorum.
 *
 * @param ready the number of ready members
 * @param awaited the expected members that are not ready, without the nodes that are joining for the first time
 */
record Members(NamespaceState state, ClusterKind kind, long ready, List<NodeHealth> awaited) {

    /**
     * Returns whether the cluster has ready members but no leader. This is false for a cluster that has never reported
     * a term, because such a cluster may not need a leader.
     */
    boolean isLeaderMissing() {
        return ready > 0 && state.leader().term() > 0 && state.leader().leader() == null && !isBetweenRounds();
    }

    /**
     * Returns whether this is a torchrun job whose agents are gathering for a round or are finishing. The job has no
     * leader at those times, which is normal. Any other cluster that has a term but no leader counts as having lost its
     * leader. Without this check, that would apply even to a new job, because the namespace still has the term that the
     * previous job reported.
     */
    boolean isBetweenRounds() {
        return kind == ClusterKind.TORCHRUN && ready > 0 && state.leader().leader() == null;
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
    boolean isRaftGroupWithoutLeader() {
        boolean isElectedAway = awaited.stream()
                .anyMatch(node -> NodeId.of(node.id()).equals(state.leader().elected()));
        boolean mayHaveLeader = awaited.size() < ready && (isElectedAway || hasSilentMember());
        return kind == ClusterKind.EMBEDDED_RAFT
                && state.leader().term() > 0
                && ready > 0
                && !mayHaveLeader
                && state.leaderNode()
                        .filter(node -> node.status() == NodeStatus.ACTIVE)
                        .isEmpty();
    }

    /**
     * Returns whether at least half of the members cannot vote, because they have stopped, failed or gone silent, or
     * because they must first be admitted again.
     */
    boolean lacksMajority() {
        long unable = awaited.stream()
                .filter(node -> node.reason().isAbsence() || awaitsAdmission(node))
                .count();
        return 2 * unable >= awaited.size() + ready;
    }

    /**
     * Returns whether a supervised member is joining, and its server has not restarted with its own data. That is
     * usually an empty replacement, which the other members can admit only while they have a quorum. Counting it as a
     * voter would hide a lost quorum, and put the blame on the members that have kept running.
     */
    private boolean awaitsAdmission(NodeHealth member) {
        return kind == ClusterKind.SUPERVISED
                && state.live(NodeId.of(member.id()))
                        .filter(node -> node.role().isJoining())
                        .filter(node ->
                                !SupervisorStatus.of(node.details().metadata()).isRestart())
                        .isPresent();
    }

    boolean hasSilentMember() {
        return awaited.stream().anyMatch(node -> node.reason() == NodeHealth.Reason.NO_HEARTBEATS);
    }

    /** Returns whether some members are running, but are too few to serve. */
    boolean areTooFew() {
        boolean isAnyRunning =
                ready > 0 || awaited.stream().anyMatch(node -> !node.reason().isAbsence());
        return kind.needsQuorum() && isAnyRunning && !awaited.isEmpty() && lacksMajority();
    }
}
