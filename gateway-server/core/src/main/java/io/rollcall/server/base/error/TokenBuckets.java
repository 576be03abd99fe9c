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
                // The default, lock-free strategy copies the bucket's state on every call.
                .withSynchronizationStrategy(SynchronizationStrategy.SYNCHRONIZED)
                .build();
    }

    /** Returns a bucket that allows one event per interval and no bursts, such as for a log message. */
    public static Bucket oncePer(Duration interval, Ticker ticker) {
        return of(1, 1, interval, ticker);
    }

    /**
     * A clock that starts at zero. A ticker can start at any value, so it may overflow, and Bucket4j would then never
     * refill the bucket again.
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
