package io.rollcall.server.access.admission;

import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.error.TokenBuckets;
import io.rollcall.server.base.identity.Caller;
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

    private static final Duration SECOND = Duration.ofSeconds(1);

    private final int perSecond;
    private final Ticker ticker;
    private final Map<Caller, Bucket> buckets = new ConcurrentHashMap<>();
    private final AtomicLong sweptAt;

    NodeRateLimiter(int perSecond, Ticker ticker) {
        this.perSecond = perSecond;
        this.ticker = ticker;
        this.sweptAt = new AtomicLong(ticker.read());
    }

    /** Takes one write from the caller's token bucket. Returns a refusal if the caller has exceeded its rate limit. */
    Optional<RefusedException> tryAcquire(Caller caller) {
        if (!(caller instanceof Caller.NodeCaller)) {
            return Optional.empty();
        }
        evictIdle();
        ConsumptionProbe probe = buckets.computeIfAbsent(
                        caller, _ -> TokenBuckets.of(capacity(), perSecond, SECOND, ticker))
                .tryConsumeAndReturnRemaining(1);
        if (probe.isConsumed()) {
            return Optional.empty();
        }
        return Optional.of(Refusal.RATE_EXCEEDED
                .because("this node exceeded its write rate limit of " + perSecond
                        + " per second (with bursts of up to " + capacity() + " writes); try again later")
                .retryAfter(Duration.ofNanos(probe.getNanosToWaitForRefill())));
    }

    private long capacity() {
        return (long) perSecond * BURST_SECONDS;
    }

    private void evictIdle() {
        long now = ticker.read();
        long last = sweptAt.get();
        if (now - last >= SECOND.toNanos() && sweptAt.compareAndSet(last, now)) {
            // A concurrent write may take a token from a bucket just as the bucket is removed, and then goes uncounted.
            // That is harmless, because only full buckets are removed, so the node is far from its limit.
            buckets.values().removeIf(bucket -> bucket.getAvailableTokens() >= capacity());
        }
    }

    /** Returns the number of nodes that have a bucket. */
    int size() {
        return buckets.size();
    }
}
