package io.rollcall.server.base.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests how shared timers and pools handle tasks that throw or hang. */
@Timeout(90)
class SharedThreadsTest {
    private final List<String> reports = new ArrayList<>();
    private final Watchdog watchdog =
            new Watchdog(1, (culprit, problem) -> reports.add(culprit.name() + " " + problem), Runnable::run, () -> {});

    @Test
    void aPeriodicTaskThatThrows_runsAgain() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        CountDownLatch third = new CountDownLatch(3);
        try (Closing<SharedTimer> timer = new Closing<>(new SharedTimer("timer"))) {
            timer.executor.scheduleWithFixedDelay(
                    () -> {
                        third.countDown();
                        if (runs.incrementAndGet() == 1) {
                            throw new IllegalStateException("injected failure");
                        }
                        throw new StackOverflowError("injected failure");
                    },
                    0,
                    1,
                    TimeUnit.MILLISECONDS);
            third.await();
        }
    }

    @Test
    void aOneShotTaskThatThrows_leavesTheThreadAlive() throws Exception {
        SynchronousQueue<Thread> threads = new SynchronousQueue<>();
        try (Closing<SharedTimer> timer = new Closing<>(new SharedTimer("timer"))) {
            timer.executor.execute(() -> {
                throw new LinkageError("injected failure");
            });
            timer.executor.execute(() -> put(threads, Thread.currentThread()));
            assertThat(threads.take()).isEqualTo(timer.executor.heartbeat().thread());
        }
    }

    @Test
    void aHungTimerTask_isDetected() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch started = new CountDownLatch(1);
        try (Closing<SharedTimer> timer = new Closing<>(new SharedTimer("timer"))) {
            watchdog.watch(timer.executor.heartbeat());
            timer.executor.execute(() -> {
                started.countDown();
                await(release);
            });
            started.await();
            watchdog.tick();
            watchdog.tick();
            assertThat(reports).containsExactly("timer has made no progress for 1 s");
            release.countDown();
        }
    }

    @Test
    void aHungPoolTask_isDetected() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch started = new CountDownLatch(1);
        SynchronousQueue<Thread> threads = new SynchronousQueue<>();
        try (Closing<WatchedThreadPool> pool = new Closing<>(new WatchedThreadPool("pool", 1, watchdog))) {
            pool.executor.execute(() -> put(threads, Thread.currentThread()));
            threads.take();
            pool.executor.execute(started::countDown);
            started.await();
            pool.executor.submit(() -> {}).get(); // ensures that the previous task has completed

            CountDownLatch working = new CountDownLatch(1);
            pool.executor.execute(() -> {
                working.countDown();
                await(release);
            });
            working.await();
            watchdog.tick();
            watchdog.tick();
            assertThat(reports).containsExactly("pool has made no progress for 1 s");
            release.countDown();
        }
    }

    @Test
    void anIdlePoolThread_isNotReported() throws Exception {
        try (Closing<WatchedThreadPool> pool = new Closing<>(new WatchedThreadPool("pool", 1, watchdog))) {
            pool.executor.execute(() -> {});
            awaitCompleted(1, pool.executor);
            for (int i = 0; i < 10; i++) {
                watchdog.tick();
            }
            assertThat(reports).isEmpty();
        }
    }

    /**
     * When a task throws, its pool thread terminates and the pool starts a new one. Verifies that the watchdog does not
     * report the old thread as dead.
     */
    @Test
    void aPoolThreadKilledByATask_isNoLongerWatched() throws Exception {
        SynchronousQueue<Thread> threads = new SynchronousQueue<>();
        try (Closing<WatchedThreadPool> pool = new Closing<>(new WatchedThreadPool("pool", 1, watchdog))) {
            pool.executor.execute(() -> put(threads, Thread.currentThread()));
            Thread first = threads.take();
            first.setUncaughtExceptionHandler((_, _) -> {});
            pool.executor.execute(() -> {
                throw new LinkageError("injected failure");
            });
            first.join();
            pool.executor.execute(() -> put(threads, Thread.currentThread()));
            assertThat(threads.take()).isNotEqualTo(first);
            awaitCompleted(3, pool.executor);
            for (int i = 0; i < 10; i++) {
                watchdog.tick();
            }
            assertThat(reports).isEmpty();
        }
    }

    /**
     * Waits until the pool has completed the given number of tasks. The pool counts a task as completed only after the
     * task's thread has been marked idle. The caller must supply the expected count, because {@code getTaskCount()} can
     * miss a task that is about to start.
     */
    private static void awaitCompleted(int tasks, WatchedThreadPool pool) {
        while (pool.getCompletedTaskCount() < tasks) {
            Thread.onSpinWait();
        }
    }

    private static void put(SynchronousQueue<Thread> queue, Thread thread) {
        try {
            queue.put(thread);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Shuts down an executor at the end of a try-with-resources block. */
    private record Closing<E extends java.util.concurrent.ExecutorService>(E executor) implements AutoCloseable {
        @Override
        public void close() {
            executor.shutdownNow();
        }
    }
}
