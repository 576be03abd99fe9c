package io.rollcall.client.internal.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that all sessions, watches and gRPC channels in the JVM share: one timer thread, and one worker for each
 * call in progress. All are daemon threads that terminate after one idle second, or earlier after {@link #retire}.
 * Thread-safe: mutable state is guarded by {@code this}.
 */
public final class SharedThreads implements Executor {
    public static final SharedThreads INSTANCE = new SharedThreads();

    private static final long IDLE_MILLIS = 1_000;

    private final ThreadTracker timerThreads = new ThreadTracker("rollcall-timer");
    private final ThreadTracker workerThreads = new ThreadTracker("rollcall-worker");
    private ScheduledThreadPoolExecutor timer = newTimer(timerThreads);
    private ThreadPoolExecutor workers = newWorkers(workerThreads);

    private SharedThreads() {}

    private static ScheduledThreadPoolExecutor newTimer(ThreadTracker threads) {
        var timer = new ScheduledThreadPoolExecutor(1, threads);
        timer.setKeepAliveTime(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
        return timer;
    }

    private static ThreadPoolExecutor newWorkers(ThreadTracker threads) {
        // The pool is unbounded. In a bounded pool, sessions that are blocked on an unresponsive gateway could use up
        // all threads and delay the heartbeats of other sessions.
        return new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_MILLIS, TimeUnit.MILLISECONDS, new SynchronousQueue<>(), threads);
    }

    /** Runs a task on the timer thread after the given delay. The task must not block. */
    public synchronized Future<?> schedule(Runnable task, long delayNanos) {
        return timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Runs a task immediately on a worker thread. The task may block. */
    @Override
    public synchronized void execute(Runnable task) {
        workers.execute(task);
    }

    /**
     * Makes the idle threads terminate now, and the busy ones after their task. No task is canceled, and later tasks
     * start new threads. The timer thread stays if a task is still scheduled, such as a renewal without a client.
     *
     * @return the threads that will terminate
     */
    public synchronized List<Thread> retire() {
        List<Thread> retired = new ArrayList<>(workerThreads.drain());
        workers.shutdown();
        workers = newWorkers(workerThreads);
        if (timer.getQueue().isEmpty()) {
            retired.addAll(timerThreads.drain());
            timer.shutdown();
            timer = newTimer(timerThreads);
        }
        return retired;
    }
}
