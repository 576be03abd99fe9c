package io.rollcall.server.base.error;

import com.github.benmanes.caffeine.cache.Ticker;
import io.github.bucket4j.Bucket;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Limits how fast refusals are sent to each tenant. After a burst of {@value #BURST}, further refusals are delayed so
 * that {@value #PER_SECOND} are sent per second. A connection can have only a limited number of open calls, so the
 * delay slows down a client that retries in a tight loop, and protects other tenants from that client.
 *
 * <p>For example, suppose that a tenant has used up its burst. Its first delayed refusal waits for about 3 ms, the next
 * one for 6 ms, and so on up to 10 s. Refusals for other tenants are still sent immediately.
 *
 * <p>A delay should not turn a refusal into a timeout. If the caller's deadline is at least a second away, the refusal
 * is therefore sent before that deadline. Thread-safe. Delayed refusals are sent on the scheduler's thread.
 */
public final class RefusalThrottle {
    /**
     * The maximum sustained number of refusals that are sent to one tenant per second. When all nodes of a cluster
     * start at the same time, they can exceed the write rate limit, so that some are refused. This rate is higher than
     * the default of that limit, to avoid delaying those refusals.
     */
    static final int PER_SECOND = 300;

    static final int BURST = 500;
    private static final Duration INTERVAL = Duration.ofSeconds(1).dividedBy(PER_SECOND);
    private static final long MAX_DELAY_NANOS = Duration.ofSeconds(10).toNanos();

    /**
     * A delayed refusal is sent at least this long before the caller's deadline, so that the caller receives the
     * refusal instead of timing out.
     */
    private static final long DEADLINE_MARGIN_NANOS = Duration.ofMillis(100).toNanos();

    /**
     * The throttle honors a caller's deadline only if at least this much time remains. Without this minimum, a caller
     * could evade the throttle by setting very short deadlines.
     */
    private static final long MIN_DEADLINE_NANOS = Duration.ofSeconds(1).toNanos();

    /**
     * The maximum number of refusals that can be delayed at the same time. Further refusals are sent immediately, which
     * bounds the memory that waiting calls hold.
     */
    private static final int MAX_DELAYED = 20_000;

    private final Function<Attributes, Object> tenant;
    private final Ticker ticker;
    private final Scheduler delayScheduler;
    private final Map<Object, Bucket> buckets = new ConcurrentHashMap<>();
    private final AtomicInteger waiting = new AtomicInteger();

    /** Runs a task on another thread after a delay. */
    @FunctionalInterface
    interface Scheduler {
        void run(Runnable task, long afterNanos);
    }

    /**
     * @param tenant maps a connection to a key that identifies the connection's tenant. The number of distinct keys
     *     must be small, because the state for a key is never removed
     * @param scheduler sends the delayed refusals; the caller is responsible for shutting it down
     */
    public RefusalThrottle(Function<Attributes, Object> tenant, Ticker ticker, ScheduledExecutorService scheduler) {
        this(tenant, ticker, (task, after) -> {
            scheduler.schedule(task, after, TimeUnit.NANOSECONDS);
        });
    }

    /**
     * Returns a throttle that never delays a refusal. Use it for calls whose refusals another throttle already delays.
     */
    public static RefusalThrottle none() {
        return new RefusalThrottle(_ -> "", Ticker.systemTicker(), (task, _) -> task.run());
    }

    RefusalThrottle(Function<Attributes, Object> tenant, Ticker ticker, Scheduler delayScheduler) {
        this.tenant = tenant;
        this.ticker = ticker;
        this.delayScheduler = delayScheduler;
    }

    /**
     * Runs {@code action}, which closes a refused call. Delays the action if the connection's tenant has exceeded the
     * refusal rate.
     */
    void throttleCall(Attributes connection, Runnable action) {
        throttle(tenant.apply(connection), action);
    }

    /**
     * Runs {@code action}, which refuses a request. Delays the action if the tenant has exceeded the refusal rate.
     *
     * @param tenantKey identifies the tenant. It must equal the key that the constructor's {@code tenant} function
     *     returns for the tenant's connections.
     */
    public void throttle(Object tenantKey, Runnable action) {
        long wait = reserve(tenantKey);
        Deadline deadline = Context.current().getDeadline();
        long remaining = deadline == null ? 0 : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        if (remaining >= MIN_DEADLINE_NANOS) {
            wait = Math.min(wait, remaining - DEADLINE_MARGIN_NANOS);
        }
        if (wait <= 0 || waiting.get() >= MAX_DELAYED) {
            action.run();
        } else {
            runLater(action, wait);
        }
    }

    /** Reserves a token for the tenant's next refusal, and returns the nanoseconds until that token is available. */
    private long reserve(Object tenantKey) {
        // After a burst, refusals are sent one INTERVAL apart, starting immediately. The token in addition to BURST is
        // for the first of those refusals.
        Bucket bucket = buckets.computeIfAbsent(tenantKey, _ -> TokenBuckets.of(BURST + 1, 1, INTERVAL, ticker));
        long wait = bucket.consumeIgnoringRateLimits(1);
        if (wait > MAX_DELAY_NANOS) {
            // The delay is already at its maximum, so return the token. If the bucket's debt kept growing, refusals
            // would still be delayed long after a flood had ended.
            bucket.addTokens(1);
            return MAX_DELAY_NANOS;
        }
        return wait;
    }

    private void runLater(Runnable action, long wait) {
        waiting.incrementAndGet();
        try {
            delayScheduler.run(
                    () -> {
                        waiting.decrementAndGet();
                        action.run();
                    },
                    wait);
        } catch (RejectedExecutionException shuttingDown) {
            waiting.decrementAndGet();
            action.run();
        }
    }
}
