package io.rollcall.xds;

import com.github.benmanes.caffeine.cache.Ticker;
import java.util.function.Supplier;

/**
 * Accumulates the time spent encoding resources on all threads, including encodings that are still in progress. This
 * class is thread-safe.
 */
final class EncodingTime {
    private final Ticker ticker;
    /**
     * The total encoding time is the sum of all end times minus the sum of all start times. This field holds that
     * difference, except for the end times of the encodings that are still in progress. {@link #nanos} adds the current
     * time once for each of those.
     */
    private long sum;

    private int inProgress;

    EncodingTime(Ticker ticker) {
        this.ticker = ticker;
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
        sum += sign * ticker.read();
        inProgress -= sign;
    }

    /** Returns the total encoding time so far, in nanoseconds. */
    synchronized long nanos() {
        return sum + inProgress * ticker.read();
    }
}
