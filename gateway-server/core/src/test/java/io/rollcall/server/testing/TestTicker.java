package io.rollcall.server.testing;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** A monotonic clock that a test advances manually. Thread-safe. */
public final class TestTicker implements Ticker {
    private final AtomicLong nanos;

    public TestTicker() {
        this(1_000_000_000L);
    }

    /** Starts at the given time in nanoseconds. Use a value near {@link Long#MAX_VALUE} to test overflow. */
    public TestTicker(long start) {
        nanos = new AtomicLong(start);
    }

    @Override
    public long read() {
        return nanos.get();
    }

    public void advance(Duration duration) {
        nanos.addAndGet(duration.toNanos());
    }
}
