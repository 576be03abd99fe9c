package io.rollcall.server.admission;

import io.grpc.ServerCall;
import io.rollcall.server.config.Settings;
import io.rollcall.server.failure.RefusedException;

/**
 * A call that sends many messages. It is ready only while no message waits, so a service that checks before it sends
 * has one message in flight at a time; waiting messages count. Answers to heartbeats are small, and some may wait: those
 * of one flush leave together.
 *
 * <pre>
 *   sent, and waits for the client's window or socket ──▶ not ready; what is beyond {@value #SMALL_BYTES} bytes counts
 *   all of it has left ──▶ ready again; nothing counts
 * </pre>
 *
 * <p>Threads: its service sends from any; the call's event loop reports that it is ready.
 */
final class CountedStream<Q, R> extends CountedCall<Q, R> {
    /** The fixed cost of the call covers as much, so that answers to heartbeats skip the shared counter. */
    static final int SMALL_BYTES = 1 << 10;

    /** The prefix of gRPC's frame (PROTOCOL-HTTP2: a flag, and the length in four bytes). */
    private static final int PREFIX_BYTES = 5;

    private long waiting; // guarded by this, like the next field
    private long counted;
    private long kept;
    private boolean isOver;

    private CountedStream(
            ServerCall<Q, R> call, int headerBytes, OpenCalls calls, Settings present, int readyBelowBytes) {
        super(call, headerBytes, calls, present);
        call.setOnReadyThreshold(readyBelowBytes); // gRPC's default of 32 KiB would allow that much for each stream
    }

    /** A stream that is ready while nothing waits. */
    static <Q, R> CountedStream<Q, R> of(ServerCall<Q, R> call, int headerBytes, OpenCalls calls, Settings present) {
        return new CountedStream<>(call, headerBytes, calls, present, 1);
    }

    /** A stream of answers to heartbeats, which is ready while less than {@value #SMALL_BYTES} bytes wait. */
    static <Q, R> CountedStream<Q, R> ofHeartbeats(
            ServerCall<Q, R> call, int headerBytes, OpenCalls calls, Settings present) {
        return new CountedStream<>(call, headerBytes, calls, present, SMALL_BYTES);
    }

    @Override
    public synchronized void sendMessage(R message) {
        ready();
        long all = waiting + PREFIX_BYTES + size(message);
        if (all > SMALL_BYTES && !isOver) {
            try {
                calls.reply(all - counted, present);
            } catch (RefusedException e) {
                refuse(e);
                return;
            }
            counted = all;
        }
        waiting = all;
        super.sendMessage(message);
    }

    /** Counts what the service keeps for the stream: see {@link CallMemory}. */
    synchronized void keep(long bytes) {
        if (!isOver) {
            calls.keep(bytes - kept, present);
            kept = bytes;
        }
    }

    /** Messages sent meanwhile still count: the stream is then not ready. */
    @Override
    synchronized void ready() {
        if (waiting > 0 && isReady()) {
            release();
        }
    }

    @Override
    synchronized void releaseReplies() {
        isOver = true;
        release();
        calls.keep(-kept, present);
        kept = 0;
    }

    private void release() {
        if (counted > 0) {
            calls.release(counted);
        }
        waiting = 0;
        counted = 0;
    }
}
