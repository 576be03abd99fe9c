package io.rollcall.mesh;

import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Adds up the time that encodings have taken on all threads. An encoding counts from its start, not only when it has
 * ended. Thread-safe.
 */
final class EncodingTime {
    private final LongSupplier clock;
    /** The ends of all encodings minus their starts. */
    private long sum;

    private int underWay;

    /** @param clock the monotonic clock, in nanoseconds */
    EncodingTime(LongSupplier clock) {
        this.clock = clock;
    }

    <T> T measure(Supplier<T> encoding) {
        add(-1);
        try {
            return encoding.get();
        } finally {
            add(1);
        }
    }

    private synchronized void add(int sign) {
        sum += sign * clock.getAsLong();
        underWay -= sign;
    }

    /** Returns the time so far, in nanoseconds. */
    synchronized long nanos() {
        return sum + underWay * clock.getAsLong();
    }
}
