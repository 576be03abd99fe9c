package io.rollcall.client;

import io.rollcall.client.internal.concurrent.SessionScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A scheduler that ignores delays and runs tasks immediately on a single background thread. It records each requested
 * delay for tests to check.
 */
final class ImmediateScheduler implements SessionScheduler {

    final List<Duration> delays = new CopyOnWriteArrayList<>();
    private final AtomicLong skippedNanos = new AtomicLong();
    private final ExecutorService executor = Executors.newSingleThreadExecutor();

    @Override
    public long nanoTime() {
        return System.nanoTime() + skippedNanos.get();
    }

    void skip(Duration duration) {
        skippedNanos.addAndGet(duration.toNanos());
    }

    @Override
    public void sleep(Duration pause) {
        delays.add(pause);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        delays.add(delay);
        try {
            executor.execute(task);
        } catch (RejectedExecutionException closed) {
            delays.add(Duration.ofNanos(-1)); // Marks a task that was rejected after close().
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
