package io.rollcall.client;

import io.rollcall.client.internal.concurrent.SessionScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A scheduler with a fake clock, which advances only when the test calls {@link #runNext} or the session calls
 * {@link #sleep}. Tasks always run on the test's thread, but may be scheduled from gRPC's threads.
 */
public final class ManualScheduler implements SessionScheduler {

    private final AtomicLong now = new AtomicLong();
    private volatile Duration delay = Duration.ZERO;
    private volatile Runnable pending;
    private final List<Duration> sleeps = new ArrayList<>();
    private Runnable whileSleeping = () -> {};
    private boolean closed;

    @Override
    public long nanoTime() {
        return now.get();
    }

    @Override
    public void sleep(Duration pause) {
        sleeps.add(pause);
        now.addAndGet(pause.toNanos());
        whileSleeping.run();
    }

    /** Runs {@code action} during each later call of {@link #sleep}. */
    void whileSleeping(Runnable action) {
        whileSleeping = action;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        if (!closed) {
            this.delay = delay;
            this.pending = task;
        }
    }

    @Override
    public void close() {
        closed = true;
        pending = null;
    }

    /** Advances the clock by the scheduled delay and runs the pending task. */
    public void runNext() {
        Runnable task = pending;
        if (task == null) {
            throw new AssertionError("no task is scheduled");
        }
        pending = null;
        now.addAndGet(delay.toNanos());
        task.run();
    }

    /** Returns the delay of the most recently scheduled task. */
    public Duration delay() {
        return delay;
    }

    public boolean isIdle() {
        return pending == null;
    }

    List<Duration> sleeps() {
        return sleeps;
    }
}
