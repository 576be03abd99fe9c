package io.rollcall.client.internal.concurrent;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiFunction;

/**
 * Creates numbered daemon threads, and remembers them so that a caller can join them. Waiting for their executor is not
 * enough, because an executor reports its termination while its last thread is still alive. Thread-safe.
 */
public final class ThreadTracker implements ThreadFactory {
    private static final ThreadLocal<Boolean> IS_TRACKED = new ThreadLocal<>();

    private final String name;
    private final BiFunction<Runnable, String, Thread> constructor;
    private final List<Thread> threads = new ArrayList<>();
    private long count;

    ThreadTracker(String name) {
        this(name, Thread::new);
    }

    /** Uses {@code constructor} to create each thread from its work and its name. */
    public ThreadTracker(String name, BiFunction<Runnable, String, Thread> constructor) {
        this.name = name;
        this.constructor = constructor;
    }

    /** Returns whether any tracker has created the calling thread. */
    public static boolean isCurrentThreadTracked() {
        boolean isTracked = IS_TRACKED.get() != null;
        if (!isTracked) {
            IS_TRACKED.remove(); // Reading has added an entry to the application's thread.
        }
        return isTracked;
    }

    @Override
    public synchronized Thread newThread(Runnable work) {
        Runnable tracked = () -> {
            IS_TRACKED.set(true);
            work.run();
        };
        Thread thread = constructor.apply(tracked, name + "-" + ++count);
        thread.setDaemon(true);
        threads.removeIf(earlier -> earlier.getState() == Thread.State.TERMINATED);
        threads.add(thread);
        return thread;
    }

    /** Returns the threads that may still be alive, and forgets them. */
    public synchronized List<Thread> drain() {
        List<Thread> drained = List.copyOf(threads);
        threads.clear();
        return drained;
    }
}
