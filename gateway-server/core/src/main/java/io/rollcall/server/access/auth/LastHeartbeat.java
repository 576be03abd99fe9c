package io.rollcall.server.access.auth;

/**
 * The time at which the gateway last acknowledged a heartbeat on a stream of one connection. An acknowledgment states
 * the namespace's revision, so the connection's watches need no progress notification of their own for a while.
 *
 * <p>Times are readings of the gateway's monotonic clock, in nanoseconds. Thread-safe.
 */
public final class LastHeartbeat {
    private static final long NEVER = Long.MIN_VALUE;

    private volatile long acknowledgedAt = NEVER;

    public void record(long now) {
        acknowledgedAt = now;
    }

    /** Returns the nanoseconds since the last acknowledgment, or {@link Long#MAX_VALUE} if there was none. */
    public long age(long now) {
        long last = acknowledgedAt;
        return last == NEVER ? Long.MAX_VALUE : now - last;
    }
}
