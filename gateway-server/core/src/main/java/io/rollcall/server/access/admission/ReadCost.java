package io.rollcall.server.access.admission;

import static com.google.common.math.LongMath.divide;
import static java.math.RoundingMode.CEILING;

import io.grpc.Context;
import org.jspecify.annotations.Nullable;

/**
 * Charges the work of one call to its namespace's read rate limit, which is a token bucket. Thread-safe.
 *
 * <p>The work is measured in two ways: one token per {@value #NODES_PER_READ} nodes that the call examines, and one
 * token per {@value #BYTES_PER_READ} bytes that it sends. The call costs the larger of the two amounts, rounded up. The
 * first token is taken when the call is admitted. Further tokens are taken as the work is done, and may cause later
 * reads to be refused.
 */
public final class ReadCost {
    static final int NODES_PER_READ = 1_000;

    /**
     * The number of reply bytes that count as one read. A large reply takes as much work as many small replies, so it
     * is charged as several reads.
     */
    static final int BYTES_PER_READ = 64 << 10;

    /** The instance for calls that are not rate limited. */
    static final ReadCost FREE = new ReadCost(null);

    static final Context.Key<ReadCost> KEY = Context.keyWithDefault("rollcall-read-cost", FREE);

    private final @Nullable NamespaceRateLimiter rateLimiter;
    private long nodes;
    private long bytes;
    private long paid = 1;

    /**
     * @param rateLimiter the rate limiter that admitted the call, or null if the call is not rate limited. A quota
     *     change gives the namespace a new limiter, but calls that are already open keep using the old one.
     */
    ReadCost(@Nullable NamespaceRateLimiter rateLimiter) {
        this.rateLimiter = rateLimiter;
    }

    /** Returns the {@code ReadCost} of the current gRPC call, or {@link #FREE} if that call is not rate limited. */
    public static ReadCost current() {
        return KEY.get();
    }

    /**
     * Charges the read rate limit for the nodes that the service has examined to answer a request. Nodes that were
     * filtered out of the reply count too.
     */
    public void chargeNodes(int count) {
        charge(count, 0);
    }

    /**
     * Counts a further request on an already open stream as one read. Opening the stream was charged separately.
     *
     * @throws io.rollcall.server.base.error.RefusedException if the namespace has exceeded its read rate limit
     */
    public void chargeRequest() {
        if (rateLimiter != null) {
            rateLimiter.admitRead();
        }
    }

    /** Charges the read rate limit for reply bytes that were sent. */
    public void chargeBytes(long count) {
        charge(0, count);
    }

    private void charge(long moreNodes, long moreBytes) {
        if (rateLimiter == null) {
            return;
        }
        long due;
        synchronized (this) {
            nodes += moreNodes;
            bytes += moreBytes;
            long cost = Math.max(divide(nodes, NODES_PER_READ, CEILING), divide(bytes, BYTES_PER_READ, CEILING));
            due = Math.max(0, cost - paid);
            paid += due;
        }
        if (due > 0) {
            rateLimiter.chargeReads(due);
        }
    }
}
