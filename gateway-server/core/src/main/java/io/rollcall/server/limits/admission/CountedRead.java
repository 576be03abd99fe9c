package io.rollcall.server.limits.admission;

import io.rollcall.server.limits.Quotas;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A read request that arrives over a protocol other than gRPC, such as HTTP. Like a gRPC call, it counts against its
 * namespace's quotas until it is closed. {@link #close} may be called from any thread. The other methods must be called
 * from a single thread, before {@code close}.
 */
public final class CountedRead implements AutoCloseable {
    private final OpenCalls calls;
    private final Quotas quotas;
    private final int headerBytes;
    private final ReadCost cost;
    private final AtomicBoolean isOpen = new AtomicBoolean(true);
    private volatile long reservedBytes;

    /**
     * @throws io.rollcall.server.error.RefusedException if the namespace has reached its limit of open calls or of call
     *     memory
     */
    CountedRead(OpenCalls calls, Quotas quotas, int headerBytes, ReadCost cost) {
        this.calls = calls;
        this.quotas = quotas;
        this.headerBytes = headerBytes;
        this.cost = cost;
        calls.begin(headerBytes, quotas);
    }

    /** Charges the namespace's read rate limit for the number of nodes that this request examined. */
    public void chargeNodes(int nodes) {
        cost.chargeNodes(nodes);
    }

    /**
     * Counts the reply's size against the read rate limit. The reply also counts against the buffer quota until
     * {@link #close} is called. Call this method exactly once, before the reply is sent.
     *
     * @throws io.rollcall.server.error.RefusedException if the namespace would exceed {@code quota-buffered-bytes}
     */
    public void reserveReply(int bytes) {
        cost.chargeBytes(bytes);
        calls.reserveReply(bytes, quotas);
        reservedBytes = bytes;
    }

    /** Releases the quota once the reply has been delivered or abandoned. Idempotent. */
    @Override
    public void close() {
        if (isOpen.compareAndSet(true, false)) {
            calls.release(reservedBytes);
            calls.end(headerBytes);
        }
    }
}
