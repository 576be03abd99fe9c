package io.rollcall.client.internal.concurrent;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads that all sessions and watches in the JVM share: one timer thread, and one worker for each call in
 * progress. All are daemon threads that terminate after one idle second, so they never need to be shut down.
 */
public final class SharedThreads implements Executor {
    public static final SharedThreads INSTANCE = new SharedThreads();

    private static final long IDLE_MILLIS = 1_000;

    private final ScheduledThreadPoolExecutor timer;
    private final ThreadPoolExecutor workers;

    private SharedThreads() {
        timer = new ScheduledThreadPoolExecutor(1, daemonThreadFactory("rollcall-timer"));
        timer.setKeepAliveTime(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
        // The pool is unbounded. In a bounded pool, sessions that are blocked on an unresponsive gateway could use up
        // all threads and delay the heartbeats of other sessions.
        workers = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_MILLIS,
                TimeUnit.MILLISECONDS,
                new SynchronousQueue<>(),
                daemonThreadFactory("rollcall-worker"));
    }

    private static ThreadFactory daemonThreadFactory(String name) {
        AtomicInteger count = new AtomicInteger();
        return work -> {
            Thread thread = new Thread(work, name + "-" + count.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Runs a task on the timer thread after the given delay. The task must not block. */
    public Future<?> schedule(Runnable task, long delayNanos) {
        return timer.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Runs a task immediately on a worker thread. The task may block. */
    @Override
    public void execute(Runnable task) {
        workers.execute(task);
    }
}
