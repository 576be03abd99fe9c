package io.rollcall.server.base.error;

import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.TimeMeter;
import io.github.bucket4j.local.SynchronizationStrategy;
import java.time.Duration;

/** Creates the token buckets of all rate limits in the gateway and the console. */
public final class TokenBuckets {
    private TokenBuckets() {}

    /**
     * Returns a full, thread-safe bucket that refills continuously.
     *
     * @param capacity the burst size
     * @param tokens the number of tokens that the bucket gains in each {@code period}; at most one per nanosecond
     */
    public static Bucket of(long capacity, long tokens, Duration period, Ticker ticker) {
        return Bucket.builder()
                .addLimit(limit -> limit.capacity(capacity).refillGreedy(tokens, period))
                .withCustomTimePrecision(new ElapsedTime(ticker, ticker.read()))
                // Use a lock, because Bucket4j's default, lock-free strategy would copy the bucket's state on every
                // call.
                .withSynchronizationStrategy(SynchronizationStrategy.SYNCHRONIZED)
                .build();
    }

    /**
     * Returns a bucket that allows one event per interval and no bursts. Use it, for example, to limit how often a
     * message is logged.
     */
    public static Bucket oncePer(Duration interval, Ticker ticker) {
        return of(1, 1, interval, ticker);
    }

    /**
     * A clock for Bucket4j that starts at zero. A ticker can start at any value, so its readings may overflow. If
     * Bucket4j read the ticker directly, it would never refill the bucket after such an overflow.
     */
    private record ElapsedTime(Ticker ticker, long origin) implements TimeMeter {
        @Override
        public long currentTimeNanos() {
            return ticker.read() - origin;
        }

        @Override
        public boolean isWallClockBased() {
            return false;
        }
    }
}
