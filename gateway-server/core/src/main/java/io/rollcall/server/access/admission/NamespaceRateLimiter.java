package io.rollcall.server.access.admission;

import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.ConsumptionProbe;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.error.TokenBuckets;
import io.rollcall.server.base.identity.Caller;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The rate limiters of one namespace. Each is a token bucket that holds {@value #BURST_SECONDS} seconds' worth of
 * requests, to allow for bursts such as a cluster starting up. Thread-safe.
 */
final class NamespaceRateLimiter {
    static final int BURST_SECONDS = 5;

    /**
     * Limits the debt of the token bucket for reads. The bucket's balance can become negative, but further charges are
     * ignored once it would take this many seconds to refill to zero.
     *
     * <p>The reply to a registration contains the node list, so its size is charged to the read bucket. Registrations
     * succeed even when that bucket is empty. Without this limit, a wave of registrations could build up a debt that
     * blocks the namespace's reads for hours.
     */
    private static final long MAX_DEBT_SECONDS = 60;

    private final Quotas quotas;
    private final Bucket writes;
    private final Bucket reads;
    private final NodeRateLimiter nodeLimiter;
    private final RandomGenerator random;

    NamespaceRateLimiter(Quotas quotas, Ticker ticker, RandomGenerator random) {
        this.quotas = quotas;
        this.writes = bucket(quotas.writeRate(), ticker);
        this.reads = bucket(quotas.readRate(), ticker);
        this.nodeLimiter = new NodeRateLimiter(quotas.nodeWriteRate(), ticker);
        this.random = random;
    }

    private static Bucket bucket(int perSecond, Ticker ticker) {
        return TokenBuckets.of((long) perSecond * BURST_SECONDS, perSecond, Duration.ofSeconds(1), ticker);
    }

    Quotas quotas() {
        return quotas;
    }

    /**
     * Counts a write against two rate limits: that of the calling node, and that of its namespace.
     *
     * <p>A node that has exceeded its own limit may still make writes that change little or nothing, such as a repeated
     * registration. Only the gRPC service that handles the call can recognize those. This method therefore normally
     * does not refuse such a node itself, but returns a refusal for that service to throw.
     *
     * <p>However, one node must not use up the rate that the other nodes need (I4). If the namespace's token bucket for
     * writes or for reads is at least half empty, this method therefore throws the refusal itself. The read bucket
     * matters because the reply to a registration contains the node list, which is charged to that bucket.
     *
     * @return empty if the node is within its own limit. If it is not, a refusal that the service must throw unless the
     *     write changes little or nothing (see {@code DeferredRefusal}).
     * @throws RefusedException if the namespace has no capacity for this write
     */
    Optional<RefusedException> admitWrite(Caller caller) {
        Optional<RefusedException> nodeRefusal = nodeLimiter.tryAcquire(caller);
        if (nodeRefusal.isPresent()
                && (isHalfEmpty(writes, quotas.writeRate()) || isHalfEmpty(reads, quotas.readRate()))) {
            throw nodeRefusal.get();
        }
        admit(writes, "write", quotas.writeRate());
        return nodeRefusal;
    }

    private static boolean isHalfEmpty(Bucket bucket, int perSecond) {
        return bucket.getAvailableTokens() <= (long) perSecond * BURST_SECONDS / 2;
    }

    /** @throws RefusedException if the namespace has exceeded its read rate limit */
    void admitRead() {
        admit(reads, "read", quotas.readRate());
    }

    /**
     * Takes additional tokens from the read bucket for an expensive read that was already admitted. The bucket's
     * balance may become negative, in which case later reads are refused until it has refilled.
     */
    void chargeReads(long count) {
        if (reads.getAvailableTokens() > -MAX_DEBT_SECONDS * quotas.readRate()) {
            reads.consumeIgnoringRateLimits(count);
        }
    }

    private void admit(Bucket bucket, String kind, int perSecond) {
        ConsumptionProbe probe = bucket.tryConsumeAndReturnRemaining(1);
        if (!probe.isConsumed()) {
            // Add up to a second of jitter, so that the refused callers do not all retry at the same time.
            Duration delay = Duration.ofNanos(probe.getNanosToWaitForRefill())
                    .plusMillis(random.nextInt((int) Duration.ofSeconds(1).toMillis()));
            throw Refusal.RATE_EXCEEDED
                    .because("this namespace exceeded its " + kind + " rate limit of " + perSecond
                            + " per second; try again later")
                    .retryAfter(delay);
        }
    }
}
