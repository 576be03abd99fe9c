package io.rollcall.client;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Schedules a retry after a failure that needs manual intervention, such as a wrong CA or a refused token. The retry
 * runs after five minutes ± 20%, or as soon as a credential file changes. Not thread-safe: each session or watch has
 * its own instance, and uses it from one thread at a time.
 */
final class LongBackoff {
    private static final Duration BASE_DELAY = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final SessionScheduler scheduler;
    private final RandomGenerator random;
    private final Supplier<List<String>> stamps;

    /** @param stamps supplies a value that changes whenever a credential file changes */
    LongBackoff(SessionScheduler scheduler, RandomGenerator random, Supplier<List<String>> stamps) {
        this.scheduler = scheduler;
        this.random = random;
        this.stamps = stamps;
    }

    /**
     * Runs the task when the delay has elapsed or a credential file has changed.
     *
     * @param previousStamps the value that the {@code stamps} supplier returned before the failed attempt. Any other
     *     value means that a credential file has changed.
     */
    void schedule(List<String> previousStamps, Runnable task) {
        long pause = Math.round(BASE_DELAY.toNanos() * (0.8 + random.nextDouble() * 0.4));
        poll(previousStamps, scheduler.nanoTime() + pause, task);
    }

    private void poll(List<String> previousStamps, long deadline, Runnable task) {
        Duration remaining = Duration.ofNanos(deadline - scheduler.nanoTime());
        if (remaining.isNegative() || remaining.isZero() || !stamps.get().equals(previousStamps)) {
            task.run();
        } else {
            scheduler.schedule(
                    remaining.compareTo(POLL_INTERVAL) < 0 ? remaining : POLL_INTERVAL,
                    () -> poll(previousStamps, deadline, task));
        }
    }
}
