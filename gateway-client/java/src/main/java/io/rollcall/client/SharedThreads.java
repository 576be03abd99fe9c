package io.rollcall.client;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads of all sessions and watches of this JVM: one that waits for the next step of any, and as many as have a call
 * open at the moment. All are daemons and end when nothing needs them for a second, so that no owner must end them.
 */
final class SharedThreads implements Executor {
    static final SharedThreads INSTANCE = new SharedThreads();

    private static final long IDLE_MILLIS = 1_000;

    private final ScheduledThreadPoolExecutor timer;
    private final ThreadPoolExecutor workers;

    private SharedThreads() {
        timer = new ScheduledThreadPoolExecutor(1, named("rollcall-timer"));
        timer.setKeepAliveTime(IDLE_MILLIS, TimeUnit.MILLISECONDS);
        timer.allowCoreThreadTimeOut(true);
        timer.setRemoveOnCancelPolicy(true);
        // Without a bound: a session whose gateway is silent must not keep another from its heartbeat.
        workers = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                IDLE_MILLIS,
                TimeUnit.MILLISECONDS,
                new SynchronousQueue<>(),
                named("rollcall-worker"));
    }

    private static ThreadFactory named(String name) {
        AtomicInteger made = new AtomicInteger();
        return work -> {
            Thread thread = new Thread(work, name + "-" + made.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Runs a short task later, on the thread that waits. */
    Future<?> schedule(Runnable task, long nanos) {
        return timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    /** Runs a task that may block at once. */
    @Override
    public void execute(Runnable task) {
        workers.execute(task);
    }
}
