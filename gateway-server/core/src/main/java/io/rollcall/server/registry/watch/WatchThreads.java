package io.rollcall.server.registry.watch;

import com.github.benmanes.caffeine.cache.Ticker;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The threads on which a {@link Feed} works. Both executors must accept tasks until the registry is closed.
 *
 * @param pool sends the messages
 * @param timers wakes the watchers when a batch of changes that was held back is due to be sent
 * @param ticker the monotonic clock by which delays are measured
 */
public record WatchThreads(Executor pool, ScheduledExecutorService timers, Ticker ticker) {}
