package io.rollcall.client.internal.concurrent;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scheduler that uses the system clock and the {@link SharedThreads}. Tasks run sequentially, though not always on
 * the same thread. Mutable state is guarded by {@code this}.
 */
public final class SystemScheduler implements SessionScheduler {

    private static final Logger log = LoggerFactory.getLogger(SystemScheduler.class);
    private static final long CLOSE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private @Nullable Future<?> pending;
    /**
     * A counter that each call to {@link #schedule} increments. The timer may still fire for a task that has been
     * replaced. Such a task was scheduled with an older counter value, so it is skipped.
     */
    private long generation;
    /** The task that is due and waiting for the worker thread to start it, or null if there is none. */
    private @Nullable Runnable due;

    private boolean isBusy;
    private @Nullable Thread worker;
    private boolean isClosed;

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void sleep(Duration pause) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(pause.toNanos());
    }

    @Override
    public synchronized void schedule(Duration delay, Runnable task) {
        if (isClosed) {
            return;
        }
        cancelPending();
        long taskGeneration = ++generation;
        pending = SharedThreads.INSTANCE.schedule(() -> onDue(taskGeneration, task), delay.toNanos());
    }

    private void cancelPending() {
        due = null;
        if (pending != null) {
            pending.cancel(false);
        }
    }

    private void onDue(long taskGeneration, Runnable task) {
        // Start the worker without holding the lock. The worker would otherwise wake up only to wait for it.
        if (!markDue(taskGeneration, task)) {
            return;
        }
        try {
            SharedThreads.INSTANCE.execute(this::runDueTasks);
        } catch (OutOfMemoryError e) {
            log.warn("Cannot create a thread for a session or watch; retrying in 1 s: {}", e.getMessage());
            retryLater(taskGeneration, task);
        }
    }

    /** Makes the task the next one to run, unless it has been replaced. Returns whether a worker must be started. */
    private synchronized boolean markDue(long taskGeneration, Runnable task) {
        if (isClosed || taskGeneration != generation) {
            return false;
        }
        due = task;
        boolean needsWorker = !isBusy;
        isBusy = true;
        return needsWorker;
    }

    private synchronized void retryLater(long taskGeneration, Runnable task) {
        markIdle();
        if (taskGeneration == generation) {
            schedule(Duration.ofSeconds(1), task);
        }
    }

    private void runDueTasks() {
        for (Runnable task = takeDueTask(); task != null; task = takeDueTask()) {
            try {
                task.run();
            } catch (Throwable e) {
                markIdle();
                throw e;
            }
        }
    }

    private synchronized @Nullable Runnable takeDueTask() {
        Runnable task = due;
        due = null;
        if (task == null) {
            markIdle();
        } else {
            worker = Thread.currentThread();
        }
        return task;
    }

    private synchronized void markIdle() {
        isBusy = false;
        worker = null;
        notifyAll();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        cancelPending();
        if (worker == Thread.currentThread()) {
            return;
        }
        if (worker != null) {
            worker.interrupt();
        }
        long start = System.nanoTime();
        try {
            for (long remaining = CLOSE_TIMEOUT_NANOS;
                    isBusy && remaining > 0;
                    remaining = CLOSE_TIMEOUT_NANOS - (System.nanoTime() - start)) {
                TimeUnit.NANOSECONDS.timedWait(this, remaining);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return;
        }
        if (isBusy) {
            log.warn("A session listener is still running after the session was closed");
        }
    }
}
