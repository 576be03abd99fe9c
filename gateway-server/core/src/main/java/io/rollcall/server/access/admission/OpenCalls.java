package io.rollcall.server.access.admission;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.access.limits.Quotas;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tracks the number of a namespace's open calls and the memory that they hold.
 *
 * <ul>
 *   <li>The counter {@code open} holds two values: the number of calls (limited by {@code Quotas.calls}) and their
 *       total memory (limited by {@code Quotas.callMemory}). A call's memory consists of a fixed amount, its headers,
 *       and any memory that the service retains for it ({@link CallMemory}).
 *   <li>The counter {@code buffered} holds the total size of unread replies and incomplete requests (limited by
 *       {@code Quotas.bufferedBytes}).
 * </ul>
 *
 * <p>All of this memory also counts against the {@link NamespaceBudget}.
 *
 * <p>Thread-safe. The number of calls and their memory are packed into one long, so that a single atomic
 * addition is enough to start or end a call.
 */
public final class OpenCalls {
    /**
     * The fixed memory cost of an open call or stream, including its share of the connection but excluding its headers.
     * Measured values range from 2.6 to 3.3 KB, depending on the kind of stream.
     */
    static final int CALL_BYTES = 4 << 10;

    private static final String DERIVED = ", derived from quota-connections";
    private static final Duration RETRY_WHEN_FULL = Duration.ofSeconds(10);

    /**
     * The increment that raises the call count in {@code open} by one. That counter packs two values: its lower 39 bits
     * hold the memory of all open calls in bytes (up to 512 GiB), and its upper bits hold the call count. Starting a
     * call adds this increment plus the call's memory.
     */
    private static final long ONE_CALL = 1L << 39;

    private final AtomicLong open = new AtomicLong();
    private final AtomicLong buffered = new AtomicLong();
    private final NamespaceBudget budget;

    OpenCalls(NamespaceBudget budget) {
        this.budget = budget;
    }

    /**
     * Counts a new call against the quotas until {@link #end} is called.
     *
     * @param headerBytes the size of the call's headers
     * @throws RefusedException if the namespace has reached its limit of open calls or of call memory
     */
    void begin(int headerBytes, Quotas quotas) {
        long cost = cost(headerBytes);
        long packed = open.addAndGet(cost);
        if (packed / ONE_CALL > quotas.calls()) {
            open.addAndGet(-cost);
            throw Refusal.TOO_MANY_CALLS
                    .because("this namespace has too many open calls (limit: " + quotas.calls() + DERIVED + ")")
                    .retryAfter(RETRY_WHEN_FULL);
        }
        requireMemory(packed, cost, quotas);
    }

    /**
     * Adjusts the memory that an open call retains in addition to its fixed cost and headers.
     *
     * @param bytes the number of bytes to add, or a negative number to release memory
     * @throws RefusedException if the namespace would exceed its call memory quota
     */
    void addRetainedBytes(long bytes, Quotas quotas) {
        long packed = open.addAndGet(bytes);
        if (bytes > 0) {
            requireMemory(packed, bytes, quotas);
        } else {
            budget.release(-bytes);
        }
    }

    private void requireMemory(long packed, long added, Quotas quotas) {
        if (packed % ONE_CALL > quotas.callMemory()) {
            open.addAndGet(-added);
            throw Refusal.TOO_MUCH_CALL_MEMORY
                    .because("this namespace's open calls use too much memory (limit: "
                            + quotas.callMemory() + " bytes" + DERIVED + "; each call uses " + CALL_BYTES
                            + " bytes plus its headers)")
                    .retryAfter(RETRY_WHEN_FULL);
        }
        if (!budget.tryOpen(added % ONE_CALL)) {
            open.addAndGet(-added);
            throw NamespaceBudget.exhausted();
        }
    }

    void end(int headerBytes) {
        budget.release(CALL_BYTES + headerBytes);
        open.addAndGet(-cost(headerBytes));
    }

    /**
     * A snapshot of a namespace's resource usage.
     *
     * @param calls the number of open calls
     * @param heldBytes the memory that the calls hold: fixed costs, headers and memory retained by services
     * @param bufferedBytes the size of unread replies and incomplete requests
     */
    public record Usage(long calls, long heldBytes, long bufferedBytes) {}

    Usage usage() {
        long packed = open.get();
        return new Usage(packed / ONE_CALL, packed % ONE_CALL, buffered.get());
    }

    private static long cost(int headerBytes) {
        return ONE_CALL + CALL_BYTES + headerBytes;
    }

    /**
     * Reserves buffer space for a reply. The space stays reserved until {@link #releaseReply} is called. A reply that
     * is larger than the quota is accepted if nothing else is buffered.
     *
     * @throws RefusedException if the namespace would exceed {@code Quotas.bufferedBytes}
     */
    void reserveReply(long bytes, Quotas quotas) {
        if (!tryReserve(bytes, GatewayBudget.DIRECT_FACTOR, quotas)) {
            throw Refusal.RESPONSE_BUFFER_FULL
                    .because("this namespace's clients have too many unread replies (limit: "
                            + quotas.bufferedBytes()
                            + " bytes" + DERIVED + "); read the pending replies, or use pagination")
                    .retryAfter(RETRY_WHEN_FULL);
        }
    }

    /**
     * Returns whether a reply of this size would fit with room to spare. That is the case if half of
     * {@code Quotas.bufferedBytes} would remain free, and the memory budget has room for twice the reply's size.
     *
     * <p>The spare room is needed because this method reserves nothing. Other threads may use up some of the room
     * before the caller sends its reply.
     */
    boolean hasAmpleRoomForReply(long bytes, Quotas quotas) {
        return buffered.get() + bytes <= quotas.bufferedBytes() / 2
                && budget.hasRoomToOpen(2 * bytes * GatewayBudget.DIRECT_FACTOR);
    }

    /**
     * Reserves buffer space for an incomplete request.
     *
     * @param budgetFactor the number of bytes that the memory budget is charged for each byte of the request
     * @throws RefusedException if the namespace would exceed {@code Quotas.bufferedBytes}
     */
    void reserveRequest(long bytes, int budgetFactor, Quotas quotas) {
        if (!tryReserve(bytes, budgetFactor, quotas)) {
            throw Refusal.REQUEST_BUFFER_FULL
                    .because("this namespace's partially received requests use too much memory (limit: "
                            + quotas.bufferedBytes() + " bytes" + DERIVED + "); finish sending those requests first")
                    .retryAfter(RETRY_WHEN_FULL);
        }
    }

    private boolean tryReserve(long bytes, int budgetFactor, Quotas quotas) {
        long total = buffered.addAndGet(bytes);
        boolean fits = total <= quotas.bufferedBytes() || total <= bytes;
        if (!fits) {
            buffered.addAndGet(-bytes);
        } else if (!budget.tryOpen(bytes * budgetFactor)) {
            buffered.addAndGet(-bytes);
            throw NamespaceBudget.exhausted();
        }
        return fits;
    }

    /** Releases the buffer space of a reply that has been delivered or abandoned. */
    void releaseReply(long bytes) {
        buffered.addAndGet(-bytes);
        budget.release(bytes * GatewayBudget.DIRECT_FACTOR);
    }

    void releaseRequest(long bytes, int budgetFactor) {
        buffered.addAndGet(-bytes);
        budget.release(bytes * budgetFactor);
    }
}
