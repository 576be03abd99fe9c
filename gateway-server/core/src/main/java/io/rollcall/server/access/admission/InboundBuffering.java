package io.rollcall.server.access.admission;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.error.RefusedException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the buffered bytes of incomplete requests against the namespace's {@code Quotas.bufferedBytes}, because a
 * caller can leave a request incomplete indefinitely on each of its open calls. This class uses a stream tracer because
 * interceptors see only complete messages.
 *
 * <ul>
 *   <li>A partly received message counts once it is larger than {@value #SMALL_BYTES} bytes. If the quota is exceeded,
 *       the call is refused.
 *   <li>On a client stream, a complete message is delivered to the service and no longer counts.
 *   <li>On a call with a single request, grpc-java 1.85 holds the complete request until the client half-closes. Until
 *       then, the request counts with its estimated size in memory.
 *   <li>When the call closes, all of its bytes are released.
 * </ul>
 *
 * <p>All callbacks run on the call's event loop.
 */
public final class InboundBuffering extends ServerStreamTracer.Factory {
    /**
     * The largest partially received request, in bytes, that does not count against the buffer quota. This exemption
     * lets most requests avoid updating the quota counter, which all event loops share.
     */
    static final int SMALL_BYTES = 1024;

    /**
     * Complete requests of up to this many bytes, such as heartbeats, are exempt from the buffer quota. The fixed
     * memory charge for each open call already covers them.
     */
    static final int SMALL_COMPLETE_BYTES = 40;

    /**
     * The maximum ratio of a parsed message's size in memory to its size on the wire. The worst case is a list of
     * one-letter strings.
     */
    static final int MEMORY_EXPANSION_FACTOR = 24;

    /**
     * The minimum number of bytes that is counted for each fragment of a request. A request can arrive in many tiny
     * fragments, and each of them needs its own buffer.
     */
    private static final int MIN_FRAGMENT_BYTES = 64;

    private static final Context.Key<RequestTracer> KEY = Context.key("rollcall-inbound-buffering");

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new RequestTracer();
    }

    /** Returns the request tracer of the call that this thread is serving, or null if the call is not traced. */
    static @Nullable RequestTracer current() {
        return KEY.get();
    }

    /** Tracks the buffered request bytes of one call. */
    static final class RequestTracer extends ServerStreamTracer {
        private long receivedBytes;
        private long reservedBytes;
        private int reservedFactor;
        private @Nullable OpenCalls calls;
        private @Nullable Quotas limits;
        private @Nullable Consumer<RefusedException> refuse;
        private boolean isSingleRequest;
        private boolean isDelivered;

        /**
         * Starts counting this call's request bytes against the quota. Must be called before any part of a message has
         * been read.
         *
         * @param singleRequest whether the call has a single request, which gRPC holds until the client half-closes
         */
        void startCounting(
                OpenCalls openCalls, Quotas quotas, boolean singleRequest, Consumer<RefusedException> onRefusal) {
            calls = openCalls;
            limits = quotas;
            isSingleRequest = singleRequest;
            refuse = onRefusal;
        }

        @Override
        public Context filterContext(Context context) {
            return context.withValue(KEY, this);
        }

        @Override
        public void inboundWireSize(long bytes) {
            receivedBytes += Math.max(bytes, MIN_FRAGMENT_BYTES);
            if (receivedBytes > SMALL_BYTES) {
                // A byte of direct memory normally counts as DIRECT_FACTOR bytes of the memory budget. Charge twice
                // that here, because Netty's buffer pool rounds sizes up and can waste a third of a buffer.
                reserve(receivedBytes, 2 * GatewayBudget.DIRECT_FACTOR);
            }
        }

        @Override
        public void inboundMessageRead(int number, long wireBytes, long bytes) {
            long size = Math.max(wireBytes, bytes);
            if (isSingleRequest && !isDelivered && size > SMALL_COMPLETE_BYTES) {
                reserve(size * MEMORY_EXPANSION_FACTOR, 1);
            } else {
                release();
            }
        }

        /** Records that the request has been delivered to the service. */
        void onDelivered() {
            isDelivered = true;
            release();
        }

        @Override
        public void streamClosed(Status status) {
            release();
        }

        private void reserve(long bytes, int budgetFactor) {
            if (calls == null || limits == null || refuse == null) {
                return;
            }
            // A request that is larger than the whole quota is accepted only if nothing else is buffered. The request's
            // own earlier reservation would count as other buffered data, and would always cause a refusal. So release
            // that reservation before reserving the new total.
            calls.releaseRequest(reservedBytes, reservedFactor);
            reservedBytes = 0;
            try {
                calls.reserveRequest(bytes, budgetFactor, limits);
                reservedFactor = budgetFactor;
                reservedBytes = bytes;
            } catch (RefusedException e) {
                refuse.accept(e);
            }
        }

        private void release() {
            if (calls != null && reservedBytes > 0) {
                calls.releaseRequest(reservedBytes, reservedFactor);
            }
            receivedBytes = 0;
            reservedBytes = 0;
        }
    }
}
