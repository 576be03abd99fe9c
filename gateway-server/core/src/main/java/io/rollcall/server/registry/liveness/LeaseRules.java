package io.rollcall.server.registry.liveness;

import io.rollcall.server.base.config.LeaseSettings;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.registry.LeaseVerdict;
import io.rollcall.server.registry.LeaseVerdict.Kind;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.liveness.Lease.BrokenStream;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Determines whether a node should be marked as suspected, become active again, expire, or be forgotten (removed from
 * the node list). The decision is based on the time since the node's last heartbeat, excluding {@link GatewayPauses}
 * and starting again after a long one. A lease is <em>overdue</em> once that time exceeds the node timeout. An overdue
 * lease is <em>sealed</em>, which blocks renewals while its expiry is committed. Checking and sealing are one atomic
 * step, so no heartbeat can renew the lease in between.
 */
final class LeaseRules {
    private final GatewayPauses pauses;
    private final double intervalsUntilSuspected;
    private final long streamGrace;
    private final long failedRetention;

    LeaseRules(LeaseSettings settings, GatewayPauses pauses) {
        this.pauses = pauses;
        this.intervalsUntilSuspected = (double) settings.suspectAfter().toNanos()
                / settings.defaults().heartbeatInterval().toNanos();
        this.streamGrace = settings.streamGrace().toNanos();
        this.failedRetention = settings.failedRetention().toNanos();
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
        return now - lease.lastRenewal() <= suspicionThreshold(lease)
                && lease.isRunning()
                && !lease.isSuspected()
                && lease.brokenStream() == null;
    }

    /**
     * Returns whether the last heartbeat is older than the node timeout, but the lease has not ended yet, and its
     * expiry is not being committed either.
     */
    boolean isOverdue(Lease lease) {
        return lease.isRunning() && silence(lease) > timeout(lease);
    }

    /** Returns whether a lease has exceeded the node timeout or will exceed it within one heartbeat interval. */
    boolean isNearlyOverdue(Lease lease) {
        // The gateway must detect a mass failure (many nodes going silent together) before the first of those nodes
        // expires. Their last heartbeats are spread over one heartbeat interval, and so are their timeouts. If each
        // node is counted one interval before its own timeout, all have been counted when the first one is to expire.
        long nearlyOverdueAfter = Math.max(timeout(lease) - interval(lease), suspicionThreshold(lease));
        return !lease.hasEnded() && silence(lease) > nearlyOverdueAfter;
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
        if (lease.sealIf(renewedAt -> pauses.silence(renewedAt, lease.timing()) > timeout(lease))) {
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
    boolean isWithinTimeout(long time, LeaseTiming timing) {
        return pauses.since(time) <= timing.nodeTimeout().toNanos();
    }

    /**
     * Evaluates the lease of a node that may have been unable to connect until {@code backlogAt}, for example because
     * TLS handshakes were queued at the gateway (T4). This method counts the node's missed heartbeats only from that
     * time on, but deducts at most {@link NamespaceSweep#MAX_RECONNECT_TIME}. It may mark the node as suspected, but
     * never expires the lease.
     */
    Optional<LeaseVerdict> evaluateAfterBacklog(Node node, Lease lease, long backlogAt) {
        long silence =
                Math.max(pauses.since(backlogAt), heartbeatAge(lease) - NamespaceSweep.MAX_RECONNECT_TIME.toNanos());
        return silence > suspicionThreshold(lease) ? evaluatePostponed(node, lease) : Optional.empty();
    }

    /**
     * Takes the next step in changing a session's heartbeat interval and node timeout to the {@code wanted} values.
     * Returns the values to commit now, or empty if nothing has to be committed.
     *
     * <p>The gateway enforces the values that are committed to the store, and announces values to the node in its
     * replies to heartbeats. A lease must never expire earlier than announced (T1), even if a restart or takeover
     * interrupts the change. The committed values are therefore always at least as long as the announced ones:
     *
     * <ul>
     *   <li>A longer value is committed first, and announced afterward.
     *   <li>A shorter value is announced first. The node may miss that announcement if replies are lost, and then keeps
     *       relying on the old timeout. The value is therefore committed only once the node has sent another heartbeat,
     *       and the old timeout has passed since the last reply that announced the old value.
     * </ul>
     */
    Optional<LeaseTiming> adjust(Lease lease, LeaseTiming wanted) {
        LeaseTiming stored = lease.timing();
        if (!lease.isRunning()
                || (stored.equals(wanted) && lease.announcedTiming().equals(wanted))) {
            return Optional.empty();
        }
        long oldRenewal = lease.announce(stored.min(wanted));
        boolean canShorten = lease.lastRenewal() != oldRenewal && !isWithinTimeout(oldRenewal, stored);
        return Optional.of(canShorten ? wanted : stored.max(wanted)).filter(next -> !next.equals(stored));
    }

    private long silence(Lease lease) {
        return pauses.silence(lease.lastRenewal(), lease.timing());
    }

    private static long interval(Lease lease) {
        return TimeUnit.MILLISECONDS.toNanos(lease.timing().intervalMillis());
    }

    private static long timeout(Lease lease) {
        return TimeUnit.MILLISECONDS.toNanos(lease.timing().timeoutMillis());
    }

    private long suspicionThreshold(Lease lease) {
        return Math.min(Math.round(intervalsUntilSuspected * interval(lease)), timeout(lease));
    }

    private Optional<LeaseVerdict> evaluateRunning(Node node, Lease lease) {
        boolean missedHeartbeats = silence(lease) > suspicionThreshold(lease);
        if (node.status() == NodeStatus.ACTIVE) {
            return missedHeartbeats ? trySuspect(lease) : evaluateBrokenStream(lease);
        }
        return !missedHeartbeats && lease.wasRenewedSinceSuspected() ? verdict(lease, Kind.RECOVER) : Optional.empty();
    }

    private Optional<LeaseVerdict> trySuspect(Lease lease) {
        return lease.suspectIf(renewedAt -> pauses.silence(renewedAt, lease.timing()) > suspicionThreshold(lease))
                ? verdict(lease, Kind.SUSPECT)
                : Optional.empty();
    }

    private Optional<LeaseVerdict> evaluateBrokenStream(Lease lease) {
        BrokenStream broken = lease.brokenStream();
        return broken != null
                        && !broken.followsPause()
                        && pauses.since(broken.at()) > streamGrace
                        && !pauses.hadLongPauseAfter(broken.at(), lease.timing())
                        && lease.suspectIf(renewedAt -> renewedAt == broken.lastHeartbeat())
                ? verdict(lease, Kind.SUSPECT)
                : Optional.empty();
    }

    private static Optional<LeaseVerdict> verdict(Lease lease, Kind kind) {
        return Optional.of(new LeaseVerdict(lease.session(), kind));
    }
}
