package io.rollcall.server.limits.admission;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.auth.identity.Caller;
import io.rollcall.server.error.Refusal;
import io.rollcall.server.error.RefusedException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the write rate of each node in a namespace. Each node has a token bucket that holds {@value #BURST_SECONDS}
 * seconds' worth of writes. The namespace's rate limit applies in addition. Callers with an operator identity are
 * subject only to the namespace's limit, because they may have to remove all nodes of a cluster quickly.
 *
 * <p>To bound memory, a node's bucket is removed once it has refilled completely, which takes at most
 * {@value #BURST_SECONDS} seconds. Thread-safe.
 */
final class NodeRateLimiter {
    static final int BURST_SECONDS = 60;

    private static final double SECOND = Duration.ofSeconds(1).toNanos();

    private final int perSecond;
    private final Ticker ticker;
    private final Map<Caller, TokenBucket> buckets = new ConcurrentHashMap<>();
    private final AtomicLong sweptAt;

    NodeRateLimiter(int perSecond, Ticker ticker) {
        this.perSecond = perSecond;
        this.ticker = ticker;
        this.sweptAt = new AtomicLong(ticker.read());
    }

    /** The state of a node's token bucket. {@code tokens} is the number of writes available at {@code updatedAt}. */
    private record TokenBucket(double tokens, long updatedAt) {}

    /** Takes one write from the caller's token bucket. Returns a refusal if the caller has exceeded its rate limit. */
    Optional<RefusedException> tryAcquire(Caller caller) {
        if (!(caller instanceof Caller.NodeCaller)) {
            return Optional.empty();
        }
        long now = ticker.read();
        evictIdle(now);
        boolean[] acquired = new boolean[1];
        TokenBucket after = buckets.compute(caller, (node, before) -> {
            double tokens = before == null ? capacity() : refilled(before, now);
            acquired[0] = tokens >= 1;
            return new TokenBucket(acquired[0] ? tokens - 1 : tokens, now);
        });
        if (acquired[0]) {
            return Optional.empty();
        }
        return Optional.of(Refusal.RATE_EXCEEDED
                .because("this node exceeded its write rate limit of " + perSecond
                        + " per second (with bursts of up to " + capacity() + " writes); try again later")
                .retryAfter(Duration.ofNanos((long) ((1 - after.tokens()) / perSecond * SECOND))));
    }

    private long capacity() {
        return (long) perSecond * BURST_SECONDS;
    }

    private double refilled(TokenBucket bucket, long now) {
        return Math.min((double) capacity(), bucket.tokens() + (now - bucket.updatedAt()) / SECOND * perSecond);
    }

    private void evictIdle(long now) {
        long last = sweptAt.get();
        if (now - last >= SECOND && sweptAt.compareAndSet(last, now)) {
            buckets.values().removeIf(bucket -> refilled(bucket, now) >= capacity());
        }
    }

    /** Returns the number of nodes that have a bucket. */
    int size() {
        return buckets.size();
    }
}
