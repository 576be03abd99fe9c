package io.rollcall.adminui.signin;

import java.time.Duration;

/**
 * A token bucket that allows an initial burst and then one attempt per interval. Times are ticker readings in
 * nanoseconds. Not thread-safe.
 */
final class TokenBucket {
    private final long size;
    private final long interval;
    private long emptyUntil;

    TokenBucket(int attempts, Duration interval, long now) {
        this.size = attempts * interval.toNanos();
        this.interval = interval.toNanos();
        this.emptyUntil = now - size;
    }

    boolean tryAcquire(long now) {
        emptyUntil = Math.max(emptyUntil, now - size);
        if (now - emptyUntil < interval) {
            return false;
        }
        emptyUntil += interval;
        return true;
    }

    /** Returns one permit to the bucket. */
    void refund() {
        emptyUntil -= interval;
    }
}
