package io.rollcall.server.base.threads;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A small thread pool for processing calls. The watchdog monitors each thread only while it runs a task. Time spent in
 * the queue is not monitored, because the queue can be long under load.
 */
public final class WatchedThreadPool extends ThreadPoolExecutor {
    private static final ThreadLocal<ThreadHeartbeat> WORKER = new ThreadLocal<>();

    /**
     * @param name the name of the pool's threads, which are daemon threads and start on demand
     * @param watchdog the watchdog that monitors the threads
     */
    public WatchedThreadPool(String name, int threads, Watchdog watchdog) {
        super(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                work -> SharedExecutors.daemon(name).newThread(() -> runMonitored(name, watchdog, work)));
    }

    private static void runMonitored(String name, Watchdog watchdog, Runnable work) {
        ThreadHeartbeat heartbeat = new ThreadHeartbeat(name);
        heartbeat.markIdle();
        WORKER.set(heartbeat);
        watchdog.watch(heartbeat);
        try {
            work.run();
        } finally {
            // A thread terminates if its task throws. The pool replaces that thread, so the watchdog must not report
            // the termination.
            watchdog.unwatch(heartbeat);
        }
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        WORKER.get().beat();
    }

    /**
     * Exits the process if the task ran out of memory. Any other exception goes to the thread's uncaught exception
     * handler.
     */
    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
        WORKER.get().markIdle();
        if (thrown != null) {
            OutOfMemory.exitIfOutOfMemory(thrown);
        }
    }
}
