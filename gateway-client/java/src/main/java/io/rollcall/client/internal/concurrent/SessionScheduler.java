package io.rollcall.client.internal.concurrent;

import java.time.Duration;

/** The clock and task scheduler of a session or watch. Tests replace it to control time. */
public interface SessionScheduler extends AutoCloseable {

    /** Returns a monotonic time, like {@link System#nanoTime}. */
    long nanoTime();

    /** Pauses the calling thread. */
    void sleep(Duration pause) throws InterruptedException;

    /**
     * Schedules {@code task} to run after {@code delay}, replacing any task that has not started yet. Tasks never
     * overlap, so the new task waits for any running task to complete. Tasks may block.
     */
    void schedule(Duration delay, Runnable task);

    /**
     * Discards the pending task. If a task is running on another thread, this method interrupts that task and waits
     * briefly for it to complete.
     */
    @Override
    void close();
}
