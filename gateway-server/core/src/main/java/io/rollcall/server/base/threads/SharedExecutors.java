package io.rollcall.server.base.threads;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/**
 * The threads that several features share. Other threads, such as event loops and the audit log's writer thread, are
 * managed by the one feature that uses them.
 */
public final class SharedExecutors implements AutoCloseable {
    private static final int WATCH_THREADS = 2;
    private static final int LIST_THREADS = 2;
    private static final Duration IDLE_HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

    /** Runs periodic and delayed tasks, which must not block. */
    public final SharedTimer timers = new SharedTimer("gateway-timers");

    /** Runs the task that checks open connections for expired or revoked credentials. */
    public final SharedTimer sweeps = new SharedTimer("gateway-credentials");

    /** Fetches token signing keys from JWKS URLs. Each fetch has its own thread, so a slow URL delays no other. */
    public final ExecutorService fetchers = forBlockingTasks("gateway-keys");

    /** Sends registry changes to the clients that watch a namespace. */
    public final ExecutorService watchers;

    /** Builds the replies that contain node lists. */
    public final ExecutorService lists;

    /**
     * @param watchdog monitors the shared threads for hangs, except for {@link #fetchers}, whose threads may wait a
     *     long time for remote hosts
     */
    public SharedExecutors(Watchdog watchdog) {
        watchers = new WatchedThreadPool("gateway-watch", WATCH_THREADS, watchdog);
        lists = new WatchedThreadPool("gateway-lists", LIST_THREADS, watchdog);
        // A timer thread sends watchdog heartbeats only when it runs a task. Schedule an empty task so that the thread
        // is not considered hung when it has nothing else to do.
        repeat(() -> {}, IDLE_HEARTBEAT_INTERVAL);
        watchdog.watch(timers.heartbeat());
        watchdog.watch(sweeps.heartbeat());
    }

    /** Schedules a periodic task on the {@link #timers} thread. The first run is after one interval. */
    public void repeat(Runnable task, Duration interval) {
        timers.repeat(task, interval);
    }

    /** Returns a factory of daemon threads that all have the given name. */
    public static ThreadFactory daemon(String name) {
        return Thread.ofPlatform().name(name).daemon().factory();
    }

    /**
     * Returns an executor that runs each task on a virtual thread of its own. Use it only for tasks that mostly wait,
     * because a busy virtual thread is never preempted.
     */
    public static ExecutorService forBlockingTasks(String name) {
        return Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name(name).factory());
    }

    /**
     * Shuts down all threads without blocking. The tasks that are already queued in {@code lists} and {@code watchers}
     * still run, so that pending replies and watch events are sent. All other tasks are canceled.
     */
    @Override
    public void close() {
        watchers.shutdown();
        lists.shutdown();
        timers.shutdownNow();
        sweeps.shutdownNow();
        fetchers.shutdownNow();
    }
}
