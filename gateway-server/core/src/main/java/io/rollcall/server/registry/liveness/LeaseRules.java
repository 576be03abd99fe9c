package io.rollcall.server.registry.liveness;

import io.rollcall.server.base.config.LeaseSettings;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.LeaseVerdict.Kind;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.liveness.Lease.BrokenStream;
import java.util.Optional;

/**
 * Determines whether a node should be marked as suspected, become active again, expire, or be forgotten (removed from
 * the node list). The decision is based on the time since the node's last heartbeat, excluding {@link GatewayPauses}. A
 * lease is <em>overdue</em> once that time exceeds the node timeout. An overdue lease is <em>sealed</em>, which blocks
 * renewals while its expiry is committed. Checking and sealing are one atomic step, so no heartbeat can renew the lease
 * in between.
 */
final class LeaseRules {
    private final GatewayPauses pauses;
    private final long timeout;
    private final long suspectAfter;
    private final long suspicionThreshold;
    private final long streamGrace;
    private final long failedRetention;
    private final long nearlyOverdueAfter;

    LeaseRules(LeaseSettings settings, GatewayPauses pauses) {
        this.pauses = pauses;
        this.timeout = settings.nodeTimeout().toNanos();
        this.suspectAfter = settings.suspectAfter().toNanos();
        this.suspicionThreshold = Math.min(suspectAfter, timeout);
        this.streamGrace = settings.streamGrace().toNanos();
        this.failedRetention = settings.failedRetention().toNanos();
        // Nodes that fail at the same time reach their timeouts within one heartbeat interval of each other. A mass
        // failure must be detected before the first node expires, so count a node as unresponsive one interval before
        // its timeout.
        this.nearlyOverdueAfter =
                Math.max(timeout - settings.heartbeatInterval().toNanos(), suspicionThreshold);
    }

    /**
     * Returns whether the periodic scan of all leases can skip this lease. A lease can be skipped if its node is
     * healthy, or if the node has failed but is not yet due to be removed from the node list. This fast path avoids
     * looking up the node. With a million leases, those lookups would dominate the cost of the scan.
     *
     * @param now the time at which the scan began
     */
    boolean canSkip(Lease lease, long now) {
        if (lease.hasEnded()) {
            return now - lease.endedAt() <= failedRetention;
        }
        return now - lease.lastRenewal() <= suspicionThreshold
                && lease.isRunning()
                && !lease.isSuspected()
                && lease.brokenStream() == null;
    }

    /**
     * Returns whether the last heartbeat is older than the node timeout, but the lease has not started to expire yet.
     */
    boolean isOverdue(Lease lease) {
        return lease.isRunning() && heartbeatAge(lease) > timeout;
    }

    /** Returns whether a lease has exceeded the node timeout or will exceed it within one heartbeat interval. */
    boolean isNearlyOverdue(Lease lease) {
        return !lease.hasEnded() && heartbeatAge(lease) > nearlyOverdueAfter;
    }

    /** Returns the nanoseconds since the last heartbeat, excluding gateway pauses. */
    long heartbeatAge(Lease lease) {
        return pauses.since(lease.lastRenewal());
    }

    /**
     * Returns the status change that is due for a node, if any. If the node is to expire, this method seals its lease
     * (blocks renewals). The caller must later end the lease if the expiry is committed, or unseal the lease if the
     * commit fails.
     */
    Optional<LeaseVerdict> evaluate(Node node, Lease lease) {
        if (!node.isLive()) {
            return lease.hasEnded() && pauses.now() - lease.endedAt() > failedRetention
                    ? verdict(lease, Kind.FORGET)
                    : Optional.empty();
        }
        if (lease.sealIf(renewedAt -> pauses.since(renewedAt) > timeout)) {
            return verdict(lease, Kind.EXPIRE);
        }
        return lease.isRunning() ? evaluateRunning(node, lease) : Optional.empty();
    }

    /**
     * Evaluates a timed-out lease whose expiry is postponed because many nodes stopped responding at the same time
     * (T5). An active node is marked as suspected instead of expiring.
     */
    Optional<LeaseVerdict> evaluatePostponed(Node node, Lease lease) {
        return node.status() == NodeStatus.ACTIVE ? trySuspect(lease) : Optional.empty();
    }

    /** Returns whether the given time is at most one node timeout ago, excluding gateway pauses. */
    boolean isWithinTimeout(long time) {
        return pauses.since(time) <= timeout;
    }

    /**
     * Evaluates the lease of a node that may have been unable to connect until {@code backlogAt} (T4). The node can be
     * marked as suspected, but does not expire.
     */
    Optional<LeaseVerdict> evaluateAfterBacklog(Node node, Lease lease, long backlogAt) {
        return pauses.since(backlogAt) > suspicionThreshold ? evaluatePostponed(node, lease) : Optional.empty();
    }

    private Optional<LeaseVerdict> evaluateRunning(Node node, Lease lease) {
        boolean missedHeartbeats = heartbeatAge(lease) > suspectAfter;
        if (node.status() == NodeStatus.ACTIVE) {
            return missedHeartbeats ? trySuspect(lease) : evaluateBrokenStream(lease);
        }
        return !missedHeartbeats && lease.wasRenewedSinceSuspected() ? verdict(lease, Kind.RECOVER) : Optional.empty();
    }

    private Optional<LeaseVerdict> trySuspect(Lease lease) {
        return lease.suspectIf(renewedAt -> pauses.since(renewedAt) > suspicionThreshold)
                ? verdict(lease, Kind.SUSPECT)
                : Optional.empty();
    }

    private Optional<LeaseVerdict> evaluateBrokenStream(Lease lease) {
        BrokenStream broken = lease.brokenStream();
        return broken != null
                        && pauses.since(broken.at()) > streamGrace
                        && lease.suspectIf(renewedAt -> renewedAt == broken.lastHeartbeat())
                ? verdict(lease, Kind.SUSPECT)
                : Optional.empty();
    }

    private static Optional<LeaseVerdict> verdict(Lease lease, Kind kind) {
        return Optional.of(new LeaseVerdict(lease.session(), kind));
    }
}
