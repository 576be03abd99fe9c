package io.rollcall.server.access.admission;

import io.grpc.ServerCall;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.error.RefusedException;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * A unary call that counts against its namespace's quotas. The reply counts against {@code Quotas.bufferedBytes} until
 * the call completes, because gRPC does not report when the reply has been sent. Heartbeat replies are exempt, because
 * the fixed memory charge for each open call already covers them.
 */
final class CountedUnary<Q, R> extends CountedCall<Q, R> {
    @SuppressWarnings("rawtypes")
    private static final AtomicLongFieldUpdater<CountedUnary> UNREAD =
            AtomicLongFieldUpdater.newUpdater(CountedUnary.class, "unread");

    private static final long CLOSED = -1;

    private final @Nullable ReadCost cost;

    @SuppressWarnings("UnusedVariable") // accessed through a field updater, to avoid an AtomicLong per call
    private volatile long unread;

    /**
     * @param cost used to count the reply's size against the read rate limit; null for heartbeats, which are not rate
     *     limited
     */
    CountedUnary(ServerCall<Q, R> call, int headerBytes, OpenCalls calls, Quotas limits, @Nullable ReadCost cost) {
        super(call, headerBytes, calls, limits);
        this.cost = cost;
    }

    @Override
    public void sendMessage(R message) {
        if (cost != null) {
            int bytes = size(message);
            cost.chargeBytes(bytes);
            try {
                calls.reserveReply(bytes, quotas);
            } catch (RefusedException e) {
                refuse(e);
                return;
            }
            if (!UNREAD.compareAndSet(this, 0, bytes)) {
                calls.releaseReply(bytes); // the call has already closed, so nothing else would release these bytes
            }
        }
        super.sendMessage(message);
    }

    @Override
    void onTransportReady() {
        // A unary call's reply counts against the buffer quota until the call closes, so there is nothing to release
        // here.
    }

    @Override
    void releaseReplies() {
        long reserved = UNREAD.getAndSet(this, CLOSED);
        if (reserved > 0) {
            calls.releaseReply(reserved);
        }
    }
}
