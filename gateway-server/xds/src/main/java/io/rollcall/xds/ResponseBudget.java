package io.rollcall.xds;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Limits how many bytes of responses a namespace has in flight (sent but not yet flushed).
 *
 * <p>Each namespace has a quota of buffered bytes, and a stream that would exceed it is refused. If a large update were
 * sent to many clients at once, most of their streams would therefore be refused. This budget, which is separate from
 * the quota, makes the streams take turns instead.
 *
 * <p>For example, with 5,000 nodes and 1,000 clients, each response is 190 KB. About 170 responses are in flight at a
 * time. Whenever a response is flushed, waiting streams can proceed.
 *
 * <p>If no response is flushed for {@link #STALL_TIMEOUT}, the clients with responses in flight are assumed to have
 * stopped reading. These stalled responses stop counting against this budget, so that the waiting streams can continue.
 * They still count against the quota of buffered bytes.
 *
 * <p>This class is thread-safe. Streams are woken without holding this object's lock.
 */
final class ResponseBudget<S> {
    static final Duration STALL_TIMEOUT = Duration.ofSeconds(10);

    private final LongSupplier maxBytes;
    private final Consumer<S> wake;
    private final ScheduledExecutorService timers;
    private final Ticker ticker;

    // All mutable fields are guarded by this object's monitor.
    private final Map<S, Long> inFlight = new HashMap<>();
    private long inFlightBytes;
    /** The last time at which a response was sent or flushed, in nanoseconds. */
    private long lastProgressNanos;
    /** The streams that are waiting for their turn to send a response, in the order in which they began to wait. */
    private final Set<S> waiting = new LinkedHashSet<>();

    private boolean isCheckScheduled;

    /**
     * @param maxBytes supplies the size of the budget; streams must wait while at least this many bytes are in flight
     * @param wake notifies a stream that it should try again; must not block
     */
    ResponseBudget(LongSupplier maxBytes, Consumer<S> wake, ScheduledExecutorService timers, Ticker ticker) {
        this.maxBytes = maxBytes;
        this.wake = wake;
        this.timers = timers;
        this.ticker = ticker;
    }

    /**
     * Returns whether a stream may send its next response now. A stream that may not send is woken later to try again.
     * Must be called only after the stream's previous response has been flushed.
     */
    boolean tryAdmit(S stream) {
        release(stream);
        synchronized (this) {
            if (hasCapacity()) {
                waiting.remove(stream);
                return true;
            }
            waiting.add(stream);
            scheduleStallCheck(STALL_TIMEOUT.toNanos());
            return false;
        }
    }

    private boolean hasCapacity() {
        return inFlight.isEmpty() || inFlightBytes < maxBytes.getAsLong();
    }

    /** Records that a response of {@code size} bytes is in flight. */
    synchronized void reserve(S stream, long size) {
        inFlight.merge(stream, size, Long::sum);
        inFlightBytes += size;
        lastProgressNanos = ticker.read();
    }

    /** Removes a closed stream, and stops counting its responses against the budget. */
    void close(S stream) {
        synchronized (this) {
            waiting.remove(stream);
        }
        release(stream);
    }

    /** Stops counting a stream's responses against the budget, because they have been flushed. */
    void release(S stream) {
        List<S> toWake;
        synchronized (this) {
            Long size = inFlight.remove(stream);
            if (size == null) {
                return;
            }
            inFlightBytes -= size;
            lastProgressNanos = ticker.read();
            toWake = hasCapacity() ? List.copyOf(waiting) : List.of();
        }
        toWake.forEach(wake);
    }

    private void scheduleStallCheck(long delayNanos) {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            timers.schedule(this::checkForStall, delayNanos, TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Checks whether a response has been sent or flushed within {@link #STALL_TIMEOUT}. If not, stops counting the
     * in-flight responses against the budget, and wakes the waiting streams.
     */
    private void checkForStall() {
        List<S> toWake;
        synchronized (this) {
            isCheckScheduled = false;
            if (waiting.isEmpty()) {
                return;
            }
            long remainingNanos = lastProgressNanos + STALL_TIMEOUT.toNanos() - ticker.read();
            if (remainingNanos > 0) {
                scheduleStallCheck(remainingNanos);
                return;
            }
            inFlight.clear();
            inFlightBytes = 0;
            toWake = List.copyOf(waiting);
        }
        toWake.forEach(wake);
    }
}
