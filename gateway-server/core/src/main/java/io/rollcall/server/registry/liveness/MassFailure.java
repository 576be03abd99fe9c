package io.rollcall.server.registry.liveness;

import java.time.Instant;

/**
 * Describes a mass failure, in which a large part of a namespace stops sending heartbeats at the same time (T5).
 *
 * @param since the wall-clock time at which the failure was detected; for display only
 * @param unresponsive the peak number of unresponsive nodes
 * @param total the number of live nodes at that peak
 * @param overdue the number of nodes that are past their timeout but have not been expired yet
 */
public record MassFailure(Instant since, int unresponsive, int total, int overdue) {
    /** The minimum number of unresponsive nodes for a mass failure. */
    static final int MIN_NODES = 5;

    /** The minimum percentage of live nodes that must be unresponsive for a mass failure. */
    static final int MIN_PERCENT = 20;

    /**
     * The percentage of live nodes that may expire in each sweep (periodic check of all leases) during a mass failure.
     * At least one node may always expire.
     */
    public static final int EXPIRED_PERCENT = 1;

    /** Returns whether enough of the live nodes are unresponsive to count as a mass failure. */
    public static boolean meetsThreshold(int unresponsive, int live) {
        return unresponsive >= MIN_NODES && (long) unresponsive * 100 >= (long) live * MIN_PERCENT;
    }

    /**
     * Returns the maximum number of nodes that may expire in one periodic check of the leases during a mass failure.
     */
    static int expiryLimit(int live) {
        return Math.max(1, live * EXPIRED_PERCENT / 100);
    }

    MassFailure updated(int currentUnresponsive, int live, int currentOverdue) {
        return currentUnresponsive > unresponsive
                ? new MassFailure(since, currentUnresponsive, live, currentOverdue)
                : new MassFailure(since, unresponsive, total, currentOverdue);
    }
}
