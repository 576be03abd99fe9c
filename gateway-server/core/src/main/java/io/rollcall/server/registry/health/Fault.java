package io.rollcall.server.registry.health;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;

/**
 * One reason why a cluster is degraded or down. In a cluster without disks, orderly starts and stops pass through some
 * faults, which therefore become an incident only if they last (H5). A cluster with disks expects its members to stay.
 *
 * @param toleratedUntil the time until which the fault is no incident
 */
record Fault(Instant since, Instant toleratedUntil) {
    private static final Duration STEP_TIME = Duration.ofSeconds(10);

    static Fault beganAt(Instant since) {
        return new Fault(since, Instant.MIN);
    }

    /**
     * A member may declare itself unready just before it leaves, as a legacy client does in {@code shutdown()}. The
     * first node of the next run finds no ready member until it has requested a new epoch.
     */
    static Fault ofNode(NamespaceState state, NodeHealth node) {
        boolean mayBeLeaving = node.message().isEmpty()
                && state.live(NodeId.of(node.id()))
                        .filter(live -> live.role().isUnready())
                        .isPresent();
        boolean isStep = mayBeLeaving || node.reason() == NodeHealth.Reason.NO_READY_MEMBER;
        return isStep && !state.bootstrap().hasDisks()
                ? new Fault(node.since(), node.since().plus(STEP_TIME))
                : beganAt(node.since());
    }

    /** The election begins when the leader leaves, but not before one of the present members has registered. */
    static Fault ofMissingLeader(NamespaceState state) {
        Instant since = state.leader().since();
        if (state.bootstrap().hasDisks()) {
            return beganAt(since);
        }
        Instant firstJoin = state.activeMembers()
                .map(Node::joinedAt)
                .min(Comparator.naturalOrder())
                .orElse(since);
        return new Fault(since, Comparators.max(since, firstJoin).plus(ClusterHealth.ELECTION_TIME));
    }
}
