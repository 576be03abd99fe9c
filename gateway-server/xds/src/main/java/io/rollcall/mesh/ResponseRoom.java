package io.rollcall.mesh;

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
 * Lets the streams of one namespace take turns when a change of many nodes goes to many clients. If all responses were
 * sent at once, they would exceed what the namespace may leave unread, and most streams would be refused.
 *
 * <pre>
 *   5,000 nodes, 1,000 clients: 190 KB each. 170 of them are on their way at a time; as soon as one has left, others go
 * </pre>
 *
 * If none has left for {@link #PATIENCE}, their clients do not read. Those responses are not counted here any more, so
 * the others go on taking turns; the limit of unread replies decides who is refused. Thread-safe; streams are woken
 * outside of its lock.
 */
final class ResponseRoom<S> {
    static final Duration PATIENCE = Duration.ofSeconds(10);

    private final LongSupplier mostBytes;
    private final Consumer<S> wake;
    private final ScheduledExecutorService timers;
    private final LongSupplier nanos;

    private final Map<S, Long> underWay = new HashMap<>(); // guarded by this, like what follows
    private long bytes;
    /** When a response was sent or had left, the last time. */
    private long movedAt;
    /** The first one has waited longest. */
    private final Set<S> waiting = new LinkedHashSet<>();

    private boolean isCheckDue;

    /**
     * @param mostBytes that are on their way before others wait
     * @param wake lets a stream ask again; never waits
     * @param nanos the monotonic clock
     */
    ResponseRoom(LongSupplier mostBytes, Consumer<S> wake, ScheduledExecutorService timers, LongSupplier nanos) {
        this.mostBytes = mostBytes;
        this.wake = wake;
        this.timers = timers;
        this.nanos = nanos;
    }

    /**
     * Returns whether a stream may send its next response now; if not, it is woken to ask again. Call it when the
     * response before has left.
     */
    boolean admits(S stream) {
        release(stream);
        synchronized (this) {
            if (hasRoom()) {
                waiting.remove(stream);
                return true;
            }
            waiting.add(stream);
            checkAfter(PATIENCE.toNanos());
            return false;
        }
    }

    private boolean hasRoom() {
        return underWay.isEmpty() || bytes < mostBytes.getAsLong();
    }

    /** Notes that a response is on its way. */
    synchronized void take(S stream, long size) {
        underWay.merge(stream, size, Long::sum);
        bytes += size;
        movedAt = nanos.getAsLong();
    }

    /** Forgets a stream that is over. */
    void close(S stream) {
        synchronized (this) {
            waiting.remove(stream);
        }
        release(stream);
    }

    /** Notes that what the stream was sent has left. */
    void release(S stream) {
        List<S> others;
        synchronized (this) {
            Long size = underWay.remove(stream);
            if (size == null) {
                return;
            }
            bytes -= size;
            movedAt = nanos.getAsLong();
            others = hasRoom() ? List.copyOf(waiting) : List.of();
        }
        others.forEach(wake);
    }

    private void checkAfter(long afterNanos) {
        if (!isCheckDue) {
            isCheckDue = true;
            var unused = timers.schedule(this::check, afterNanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Stops counting the responses that are on their way if none has left for too long. */
    private void check() {
        List<S> others;
        synchronized (this) {
            isCheckDue = false;
            if (waiting.isEmpty()) {
                return;
            }
            long left = movedAt + PATIENCE.toNanos() - nanos.getAsLong();
            if (left > 0) {
                checkAfter(left);
                return;
            }
            underWay.clear();
            bytes = 0;
            others = List.copyOf(waiting);
        }
        others.forEach(wake);
    }
}
