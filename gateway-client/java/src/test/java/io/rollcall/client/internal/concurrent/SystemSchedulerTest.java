package io.rollcall.client.internal.concurrent;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests {@link SystemScheduler}, which runs one session's tasks sequentially on threads that all sessions share. */
class SystemSchedulerTest {
    private final SystemScheduler scheduler = new SystemScheduler();

    @Test
    void tasks_runSequentially_andANewTaskReplacesThePendingTask() throws InterruptedException {
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        AtomicBoolean finished = new AtomicBoolean();
        AtomicInteger replaced = new AtomicInteger();
        AtomicBoolean ranAfterFirstTask = new AtomicBoolean();
        CountDownLatch last = new CountDownLatch(1);
        scheduler.schedule(Duration.ZERO, () -> {
            started.countDown();
            try {
                release.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            finished.set(true);
        });
        started.await();
        for (int i = 0; i < 1000; i++) {
            scheduler.schedule(Duration.ZERO, replaced::incrementAndGet);
        }
        scheduler.schedule(Duration.ZERO, () -> {
            ranAfterFirstTask.set(finished.get());
            last.countDown();
        });
        release.countDown();
        last.await();
        assertThat(ranAfterFirstTask).isTrue();
        assertThat(replaced).hasValue(0);
        scheduler.close();
    }

    @Test
    void close_interruptsTheRunningTask_andDropsTheNext() throws InterruptedException {
        CountDownLatch started = new CountDownLatch(1);
        AtomicBoolean interrupted = new AtomicBoolean();
        AtomicInteger later = new AtomicInteger();
        scheduler.schedule(Duration.ZERO, () -> {
            started.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException _) {
                interrupted.set(true);
                scheduler.schedule(Duration.ZERO, later::incrementAndGet);
            }
        });
        started.await();
        long start = System.nanoTime();
        scheduler.close();
        boolean hasFinished = interrupted.get();
        boolean hasTimedOut = System.nanoTime() - start >= Duration.ofSeconds(1).toNanos();
        assertThat(hasFinished || hasTimedOut)
                .as("close waits for the task, for up to a second")
                .isTrue();
        await().untilTrue(interrupted);
        assertThat(later).hasValue(0);
    }

    @Test
    void aTaskThatThrows_doesNotBlockTheNextTask() {
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        AtomicInteger thrown = new AtomicInteger();
        Thread.setDefaultUncaughtExceptionHandler((_, _) -> thrown.incrementAndGet());
        try {
            scheduler.schedule(Duration.ZERO, () -> {
                throw new IllegalStateException("a simulated bug");
            });
            await().dontCatchUncaughtExceptions().until(() -> thrown.get() == 1);
            AtomicInteger next = new AtomicInteger();
            scheduler.schedule(Duration.ZERO, next::incrementAndGet);
            await().until(() -> next.get() == 1);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
            scheduler.close();
        }
    }
}
