package io.rollcall.server.access.auth;

import io.grpc.Context;
import java.util.Objects;

/**
 * The time at which the gateway last acknowledged a heartbeat on a stream of one connection. An acknowledgment states
 * the namespace's revision, so the connection's watches need no progress notification of their own for a while.
 *
 * <p>Times are readings of the gateway's monotonic clock, in nanoseconds. Thread-safe.
 */
public final class LastHeartbeat {
    public static final Context.Key<LastHeartbeat> KEY = Context.key("rollcall-last-heartbeat");

    private static final long NEVER = Long.MIN_VALUE;

    private volatile long acknowledgedAt = NEVER;

    /** Returns the instance of the current call's connection, or a new one if the call has no connection. */
    public static LastHeartbeat current() {
        return Objects.requireNonNullElseGet(KEY.get(), LastHeartbeat::new);
    }

    public void record(long now) {
        acknowledgedAt = now;
    }

    /** Returns the nanoseconds since the last acknowledgment, or {@link Long#MAX_VALUE} if there was none. */
    public long age(long now) {
        long last = acknowledgedAt;
        return last == NEVER ? Long.MAX_VALUE : now - last;
    }
}
