package io.rollcall.server.admission;

import io.rollcall.server.config.Settings;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A read that comes by another protocol than gRPC. It counts against its namespace's limits, as a call does, until it is
 * closed. One thread uses it, and any thread may close it afterwards.
 */
public final class CountedRead implements AutoCloseable {
    private final OpenCalls calls;
    private final Settings present;
    private final int headerBytes;
    private final ReadCost cost;
    private final AtomicBoolean isOpen = new AtomicBoolean(true);
    private volatile long unread;

    /** @throws io.rollcall.server.failure.RefusedException if there is no room for it */
    CountedRead(OpenCalls calls, Settings present, int headerBytes, ReadCost cost) {
        this.calls = calls;
        this.present = present;
        this.headerBytes = headerBytes;
        this.cost = cost;
        calls.begin(headerBytes, present);
    }

    /** Charges for nodes that were examined. */
    public void lookedAt(int nodes) {
        cost.lookedAt(nodes);
    }

    /**
     * Charges for the reply, which counts as unread until the end. Call it once, before sending.
     *
     * @throws io.rollcall.server.failure.RefusedException if the namespace leaves too much unread
     */
    public void reply(int bytes) {
        cost.sent(bytes);
        calls.reply(bytes, present);
        unread = bytes;
    }

    /** The client has the reply, or will never get it. Idempotent. */
    @Override
    public void close() {
        if (isOpen.compareAndSet(true, false)) {
            calls.release(unread);
            calls.end(headerBytes);
        }
    }
}
