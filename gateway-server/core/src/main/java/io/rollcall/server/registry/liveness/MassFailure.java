package io.rollcall.server.registry.liveness;

/**
 * Defines when a namespace has a mass failure, and how many leases may expire at a time during one (T5). In a mass
 * failure, a large part of the namespace's nodes stop sending heartbeats together.
 */
public final class MassFailure {
    /** The minimum number of unresponsive nodes for a mass failure. */
    private static final int MIN_NODES = 5;

    /** The minimum percentage of live nodes that must be unresponsive for a mass failure. */
    private static final int MIN_PERCENT = 20;

    /**
     * The percentage of live nodes that may expire in each sweep (periodic check of all leases) during a mass failure.
     * At least one node may always expire.
     */
    private static final int EXPIRED_PERCENT = 1;

    private MassFailure() {}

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
}
