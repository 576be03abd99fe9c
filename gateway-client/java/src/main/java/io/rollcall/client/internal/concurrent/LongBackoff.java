package io.rollcall.client.internal.concurrent;

import io.rollcall.client.GatewayException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Schedules a retry after a failure that needs manual intervention, such as a wrong CA or a refused token. The retry
 * runs after at most 30 s, or as soon as a credential file changes. Waiting only for a file change would not be enough,
 * because someone may fix the problem at the gateway, where the client cannot observe it. Not thread-safe: each session
 * or watch has its own instance, and uses it from one thread at a time.
 *
 * @param stamps supplies a value that changes whenever a credential file changes
 */
public record LongBackoff(SessionScheduler scheduler, RandomGenerator random, Supplier<List<String>> stamps) {
    public static final Duration MAX_DELAY = Duration.ofSeconds(30);

    private static final int MIN_RETRIES_PER_LEASE = 5;
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /**
     * Returns the longest delay between a session's retries: a fifth of the lease, but at most 30 s. The session can
     * then retry several times before its lease expires.
     */
    public static Duration maxDelay(Duration lease) {
        Duration share = lease.dividedBy(MIN_RETRIES_PER_LEASE);
        return share.compareTo(MAX_DELAY) < 0 ? share : MAX_DELAY;
    }

    /**
     * Runs the task when the delay has elapsed or a credential file has changed.
     *
     * @param maxDelay the delay, which jitter shortens by up to half
     * @param failure the failure to retry. If the gateway requested a longer delay, that delay applies.
     * @param previousStamps the value that the {@code stamps} supplier returned before the failed attempt. Any other
     *     value means that a credential file has changed.
     */
    public void schedule(Duration maxDelay, GatewayException failure, List<String> previousStamps, Runnable task) {
        long pause = Math.max(
                Math.round(maxDelay.toNanos() * (0.5 + random.nextDouble() / 2)),
                failure.retryAfter().orElse(Duration.ZERO).toNanos());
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
