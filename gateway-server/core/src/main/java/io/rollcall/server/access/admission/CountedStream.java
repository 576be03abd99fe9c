package io.rollcall.server.access.admission;

import io.grpc.ServerCall;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.error.RefusedException;

/**
 * A streaming call that counts against its namespace's quotas.
 *
 * <p>The stream reports that it is ready only while no outbound message is queued. A service that checks readiness
 * before sending therefore has at most one message in flight. Heartbeat streams are an exception: they may queue
 * several small replies, so that the replies can be flushed together.
 *
 * <p>If the queued messages exceed {@value #SMALL_BYTES} bytes, they count against {@code Quotas.bufferedBytes} until
 * the queue has drained.
 *
 * <p>The service may send from any thread. Readiness is reported on the call's event loop.
 */
final class CountedStream<Q, R> extends CountedCall<Q, R> implements CallMemory {
    /**
     * Up to this many queued bytes are exempt from {@code Quotas.bufferedBytes}, because the fixed memory charge for
     * each open call already covers them. With this exemption, sending a heartbeat reply does not update the quota
     * counter, which all threads share.
     */
    static final int SMALL_BYTES = 1 << 10;

    /** The size of gRPC's message prefix: a one-byte flag and a four-byte length (see gRPC's PROTOCOL-HTTP2.md). */
    private static final int PREFIX_BYTES = 5;

    private long queuedBytes; // this field and reservedBytes are guarded by this object's lock
    private long reservedBytes;
    private long retainedBytes;
    private boolean isClosed;

    private CountedStream(ServerCall<Q, R> call, int headerBytes, OpenCalls calls, Quotas limits, int readyBelowBytes) {
        super(call, headerBytes, calls, limits);
        call.setOnReadyThreshold(readyBelowBytes); // by default, gRPC would let each stream queue 32 KiB
    }

    /** Wraps a streaming call so that {@code isReady()} is true only while no outgoing message is queued. */
    static <Q, R> CountedStream<Q, R> of(ServerCall<Q, R> call, int headerBytes, OpenCalls calls, Quotas limits) {
        return new CountedStream<>(call, headerBytes, calls, limits, 1);
    }

    /**
     * Wraps a heartbeat stream so that {@code isReady()} is true while fewer than {@value #SMALL_BYTES} bytes of
     * replies are queued.
     */
    static <Q, R> CountedStream<Q, R> ofHeartbeats(
            ServerCall<Q, R> call, int headerBytes, OpenCalls calls, Quotas limits) {
        return new CountedStream<>(call, headerBytes, calls, limits, SMALL_BYTES);
    }

    @Override
    public synchronized void sendMessage(R message) {
        onTransportReady();
        long total = queuedBytes + PREFIX_BYTES + size(message);
        if (total > SMALL_BYTES && !isClosed) {
            try {
                calls.reserveReply(total - reservedBytes, quotas);
            } catch (RefusedException e) {
                refuse(e);
                return;
            }
            reservedBytes = total;
        }
        queuedBytes = total;
        super.sendMessage(message);
    }

    @Override
    public int messageLimit(int wanted) {
        return calls.hasAmpleRoomForReply(wanted, quotas) ? wanted : Math.min(wanted, SMALL_BYTES - PREFIX_BYTES);
    }

    @Override
    public synchronized void setRetainedBytes(long bytes) {
        if (!isClosed) {
            calls.addRetainedBytes(bytes - retainedBytes, quotas);
            retainedBytes = bytes;
        }
    }

    /**
     * Releases the buffer quota that the queued messages held, once they have all been sent. gRPC calls this method
     * when the queue has drained, but the service may have queued another message in the meantime, so the method checks
     * {@code isReady()} again.
     */
    @Override
    synchronized void onTransportReady() {
        if (queuedBytes > 0 && isReady()) {
            release();
        }
    }

    @Override
    synchronized void releaseReplies() {
        isClosed = true;
        release();
        calls.addRetainedBytes(-retainedBytes, quotas);
        retainedBytes = 0;
    }

    private void release() {
        if (reservedBytes > 0) {
            calls.releaseReply(reservedBytes);
        }
        queuedBytes = 0;
        reservedBytes = 0;
    }
}
