package io.rollcall.server.cluster.membership;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;

/**
 * Decides whether this gateway tells the other gateways that it cannot write its audit log
 * ({@link Member#cannotWrite}). Such a gateway hands its slots over to the others. A failure is reported immediately,
 * but a recovery only after a delay, so that a disk that fails intermittently does not move slots back and forth. Not
 * thread-safe.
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
     * Returns whether the gateway can write its audit log, and has had no failed write recently. Call this method every
     * {@link #INTERVAL_MILLIS} milliseconds.
     *
     * @param isWritable whether the last write to the audit log succeeded
     * @param failures the number of failed writes since startup. If the number has grown since the previous call, a
     *     write has failed in between, even if the last write succeeded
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
