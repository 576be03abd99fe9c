package io.rollcall.server.cluster.membership;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;

/**
 * Decides whether this gateway reports that it can write ({@link Member#cannotWrite}). A failure counts immediately, but
 * a recovery counts only after a delay, so that a disk that fails intermittently does not move slots back and forth.
 * Not thread-safe.
 */
public final class WriteHealth {
    public static final long INTERVAL_MILLIS = 200;
    private static final Duration RECOVERY_DELAY = Duration.ofSeconds(5);

    private final Ticker ticker;
    private long seenFailures;
    private long recoveredAt;

    public WriteHealth(Ticker ticker) {
        this.ticker = ticker;
        this.recoveredAt = ticker.read();
    }

    /**
     * Returns whether the gateway can write. Call this method every {@link #INTERVAL_MILLIS}.
     *
     * @param isWritable whether the last write to the audit log succeeded
     * @param failures the number of failed writes since startup, which reveals a failure between two calls
     */
    public boolean update(boolean isWritable, long failures) {
        long now = ticker.read();
        if (!isWritable || failures != seenFailures) {
            seenFailures = failures;
            recoveredAt = now + RECOVERY_DELAY.toNanos();
        }
        return now - recoveredAt >= 0;
    }
}
