package io.rollcall.server.store.etcd;

import com.google.common.base.Ticker;
import java.time.Duration;

/**
 * Limits how often a client opens new connections while etcd keeps failing. The first attempts are not delayed, so that
 * a failover is quick. The delay then doubles up to two seconds. Thread-safe.
 */
final class ConnectionBackoff {
    private static final int UNDELAYED_ATTEMPTS = 3;
    private static final long FIRST_DELAY_NANOS = Duration.ofMillis(250).toNanos();
    private static final long MAX_DELAY_NANOS = Duration.ofSeconds(2).toNanos();

    /** An outage has ended if no attempt was needed for this long. */
    private static final long RESET_NANOS = Duration.ofSeconds(5).toNanos();

    private final Ticker ticker;
    private int attempts;
    private long lastAttemptAt;
    private long delayNanos;

    ConnectionBackoff(Ticker ticker) {
        this.ticker = ticker;
        this.lastAttemptAt = ticker.read();
    }

    /** Returns whether an attempt is permitted now, and if so, counts it. Never blocks. */
    synchronized boolean tryAttempt() {
        long now = ticker.read();
        if (now - lastAttemptAt < delayNanos) {
            return false;
        }
        attempts = now - lastAttemptAt > RESET_NANOS ? 1 : Math.min(attempts + 1, UNDELAYED_ATTEMPTS);
        delayNanos = attempts < UNDELAYED_ATTEMPTS ? 0 : Math.clamp(2 * delayNanos, FIRST_DELAY_NANOS, MAX_DELAY_NANOS);
        lastAttemptAt = now;
        return true;
    }
}
