package io.rollcall.server.base.error;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Provides a {@link NoOwnerRetry} that has no background threads. Retries run only when the test triggers them. */
public final class ManualNoOwnerRetry {
    private final Ticker ticker;
    private final List<ScheduledRetry> scheduled = new ArrayList<>();
    private final NoOwnerRetry retry;

    private record ScheduledRetry(Runnable attempt, long due) {}

    public ManualNoOwnerRetry(Duration timeout, Ticker ticker) {
        this.ticker = ticker;
        this.retry = new NoOwnerRetry(
                timeout,
                ticker,
                (attempt, delay) -> scheduled.add(new ScheduledRetry(attempt, ticker.read() + delay.toNanos())));
    }

    public NoOwnerRetry retry() {
        return retry;
    }

    public void runDueRetries() {
        long now = ticker.read();
        List<ScheduledRetry> due =
                scheduled.stream().filter(entry -> now - entry.due() >= 0).toList();
        scheduled.removeAll(due);
        due.forEach(entry -> entry.attempt().run());
    }
}
