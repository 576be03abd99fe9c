package io.rollcall.server.base.threads;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the progress of one thread, so that the {@link Watchdog} can detect a hang. The thread records heartbeats by
 * calling {@code beat()} while it works. The watchdog checks once a second (a tick) and counts the ticks since the last
 * heartbeat.
 *
 * <p>Ticks are not counted while the thread waits for work (after {@code markIdle()}) or for I/O (inside
 * {@code whileWaiting()}).
 *
 * <p>One thread at a time records heartbeats, and any thread may read the state. Only the watchdog uses the tick
 * counts.
 */
public final class ThreadHeartbeat {
    private static final ThreadLocal<ThreadHeartbeat> CURRENT = new ThreadLocal<>();

    private final String name;
    private final AtomicInteger beats = new AtomicInteger();
    private volatile @Nullable Thread thread;
    private volatile boolean isWaiting;
    private volatile boolean isIdle;
    private int beatsAtLastTick;
    private int stalledTicks;
    private int deadTicks;

    /** @param name the thread name to show to operators */
    public ThreadHeartbeat(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    /** Returns the thread that recorded the last heartbeat, or null if there has been none. */
    public @Nullable Thread thread() {
        return thread;
    }

    /** Records a heartbeat from the current thread and marks the thread as busy. */
    public void beat() {
        Thread current = Thread.currentThread();
        if (thread != current) {
            thread = current;
            CURRENT.set(this);
        }
        isIdle = false;
        beats.incrementAndGet();
    }

    /** Records progress between two steps of a long task. Does nothing if the current thread is not monitored. */
    public static void reportProgress() {
        ThreadHeartbeat current = CURRENT.get();
        if (current != null) {
            current.beats.incrementAndGet();
        }
    }

    /** Marks the thread as idle. The watchdog does not consider an idle thread hung, however long it waits for work. */
    public void markIdle() {
        isIdle = true;
    }

    /**
     * Runs a task that may block for a long time. The watchdog does not count that time against the current thread.
     * Calls may be nested.
     */
    public static void whileWaiting(Runnable task) {
        ThreadHeartbeat current = CURRENT.get();
        if (current == null) {
            task.run();
        } else {
            current.runWaiting(task);
        }
    }

    private void runWaiting(Runnable task) {
        boolean wasWaiting = isWaiting;
        isWaiting = true;
        try {
            task.run();
        } finally {
            // Record a heartbeat before leaving the waiting state, so that the wait is not counted as a hang.
            beats.incrementAndGet();
            isWaiting = wasWaiting;
        }
    }

    /**
     * Counts how many consecutive ticks the thread has gone without progress, and how many ticks it has been dead. The
     * watchdog calls this method once a second.
     */
    void tick() {
        int now = beats.get();
        boolean isCounted = now == beatsAtLastTick && !isIdle && !isWaiting;
        beatsAtLastTick = now;
        stalledTicks = isCounted ? stalledTicks + 1 : 0;
        Thread last = thread;
        deadTicks = last == null || last.isAlive() ? 0 : deadTicks + 1;
    }

    int stalledTicks() {
        return stalledTicks;
    }

    int deadTicks() {
        return deadTicks;
    }
}
