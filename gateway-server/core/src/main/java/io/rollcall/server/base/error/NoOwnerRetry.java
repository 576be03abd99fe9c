package io.rollcall.server.base.error;

import com.github.benmanes.caffeine.cache.Ticker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Retries a request inside the gateway while the request's namespace has no reachable owner
 * ({@link Refusal#NOT_OWNER}), for example during a failover. The retries stop after a timeout. If the gateway refused
 * these requests immediately, all of their clients would retry at the same time. Thread-safe.
 */
public final class NoOwnerRetry {
    /** A policy that never retries, for a standalone gateway, which owns all of its namespaces. */
    public static final NoOwnerRetry NONE = new NoOwnerRetry(Duration.ZERO, Ticker.systemTicker(), (_, _) -> {});

    private static final Duration MIN_DELAY = Duration.ofMillis(50);

    /**
     * The amount added to the retry delay for each request that is already waiting for a retry. The more requests wait,
     * the less often each is retried, which limits the total to 10,000 retries per second. The retries of one namespace
     * therefore cannot occupy all worker threads.
     */
    private static final Duration DELAY_PER_WAITER = Duration.ofNanos(100_000);

    private final Duration timeout;
    private final Ticker ticker;
    private final Scheduler scheduler;
    private final AtomicInteger waiting = new AtomicInteger();

    /** Runs a retry on another thread after a delay. */
    @FunctionalInterface
    interface Scheduler {
        void run(Runnable attempt, Duration delay);
    }

    NoOwnerRetry(Duration timeout, Ticker ticker, Scheduler scheduler) {
        this.timeout = timeout;
        this.ticker = ticker;
        this.scheduler = scheduler;
    }

    /**
     * @param timeout the maximum time from the first attempt to the last
     * @param timer schedules the retries. Its tasks never block, because they only hand the retries to {@code workers}.
     * @param workers runs the retries
     */
    public static NoOwnerRetry of(Duration timeout, Ticker ticker, ScheduledExecutorService timer, Executor workers) {
        return new NoOwnerRetry(timeout, ticker, (attempt, delay) -> {
            timer.schedule(() -> workers.execute(attempt), delay.toNanos(), TimeUnit.NANOSECONDS);
        });
    }

    /** Returns the retry deadline, in nanoseconds on the monotonic clock, for a call that starts now. */
    public long deadline() {
        return ticker.read() + timeout.toNanos();
    }

    /**
     * Schedules a retry if the failure is {@link Refusal#NOT_OWNER} and the deadline leaves time for another attempt.
     *
     * @param failure the failure of the previous attempt
     * @param deadline the deadline that {@link #deadline} returned for the first attempt
     * @return true if a retry was scheduled, or false if the failure should be returned to the client
     */
    public boolean scheduleRetry(Throwable failure, long deadline, Runnable attempt) {
        Duration delay = MIN_DELAY.plus(DELAY_PER_WAITER.multipliedBy(waiting.get()));
        if (!isNotOwner(failure) || ticker.read() + delay.toNanos() - deadline > 0) {
            return false;
        }
        waiting.incrementAndGet();
        scheduler.run(
                () -> {
                    waiting.decrementAndGet();
                    attempt.run();
                },
                delay);
        return true;
    }

    /**
     * Repeats the attempt until its result is something other than {@link Refusal#NOT_OWNER}, or the deadline passes.
     */
    public <T> CompletableFuture<T> execute(Supplier<CompletableFuture<T>> attempt) {
        CompletableFuture<T> result = new CompletableFuture<>();
        execute(attempt, deadline(), result);
        return result;
    }

    private <T> void execute(Supplier<CompletableFuture<T>> attempt, long deadline, CompletableFuture<T> result) {
        attempt.get().whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else if (!scheduleRetry(failure, deadline, () -> execute(attempt, deadline, result))) {
                result.completeExceptionally(failure);
            }
        });
    }

    private static boolean isNotOwner(Throwable failure) {
        Throwable cause =
                failure instanceof RefusedException || failure.getCause() == null ? failure : failure.getCause();
        return cause instanceof RefusedException refused && refused.refusal() == Refusal.NOT_OWNER;
    }
}
