package io.rollcall.client;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Real time, and the {@link SharedThreads}. Tasks run one after the other, though not always on the same thread. Guarded by
 * this.
 */
final class SystemTime implements SessionTime {

    private static final Logger log = LoggerFactory.getLogger(SystemTime.class);
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final SharedThreads threads = SharedThreads.INSTANCE;
    private @Nullable Future<?> waiting;
    /** Counts the calls of {@link #next}: the timer may bring a task that has been replaced meanwhile. */
    private long latest;
    /** A task whose time came while another one ran. */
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
    public synchronized void next(Duration delay, Runnable task) {
        if (isClosed) {
            return;
        }
        forget();
        long number = ++latest;
        waiting = threads.schedule(() -> begin(number, task), delay.toNanos());
    }

    private void forget() {
        due = null;
        if (waiting != null) {
            waiting.cancel(false);
        }
    }

    private synchronized void begin(long number, Runnable task) {
        if (isClosed || number != latest) {
            return;
        }
        due = task;
        if (!isBusy) {
            isBusy = true;
            try {
                threads.execute(this::work);
            } catch (OutOfMemoryError e) {
                end();
                log.warn("There is no thread for a session's next step, which waits a second: {}", e.getMessage());
                next(Duration.ofSeconds(1), task);
            }
        }
    }

    private void work() {
        for (Runnable task = take(); task != null; task = take()) {
            try {
                task.run();
            } catch (RuntimeException | Error e) {
                end();
                throw e;
            }
        }
    }

    private synchronized @Nullable Runnable take() {
        Runnable task = due;
        due = null;
        if (task == null) {
            end();
        } else {
            worker = Thread.currentThread();
        }
        return task;
    }

    private synchronized void end() {
        isBusy = false;
        worker = null;
        notifyAll();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        forget();
        if (worker == Thread.currentThread()) {
            return;
        }
        if (worker != null) {
            worker.interrupt();
        }
        long began = System.nanoTime();
        try {
            for (long left = PATIENCE_NANOS; isBusy && left > 0; left = PATIENCE_NANOS - (System.nanoTime() - began)) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        if (isBusy) {
            log.warn("A session's listener still runs after the session was closed");
        }
    }
}
