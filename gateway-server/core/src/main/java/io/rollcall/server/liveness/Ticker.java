package io.rollcall.server.liveness;

/**
 * A monotonic clock that returns nanoseconds since an arbitrary origin. Changes to the wall clock do not affect it
 * (T3).
 */
@FunctionalInterface
public interface Ticker {
    long nanos();
}
