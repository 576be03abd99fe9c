package io.rollcall.server.error;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** Provides a {@link NoOwnerRetry} that has no background threads. Retries run only when the test triggers them. */
public final class ManualNoOwnerRetry {
    private final LongSupplier nanos;
    private final List<ScheduledRetry> scheduled = new ArrayList<>();
    private final NoOwnerRetry retry;

    private record ScheduledRetry(Runnable attempt, long due) {}

    public ManualNoOwnerRetry(Duration timeout, LongSupplier nanos) {
        this.nanos = nanos;
        this.retry = new NoOwnerRetry(
                timeout,
                nanos,
                (attempt, delay) -> scheduled.add(new ScheduledRetry(attempt, nanos.getAsLong() + delay.toNanos())));
    }

    public NoOwnerRetry retry() {
        return retry;
    }

    public void runDueRetries() {
        long now = nanos.getAsLong();
        List<ScheduledRetry> due =
                scheduled.stream().filter(entry -> now - entry.due() >= 0).toList();
        scheduled.removeAll(due);
        due.forEach(entry -> entry.attempt().run());
    }
}
