package io.rollcall.client;

import static io.rollcall.client.Eventually.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The steps of one session, on threads that all sessions share. */
class SystemTimeTest {
    private final SystemTime time = new SystemTime();

    @Test
    void tasks_runOneAfterTheOther_andALaterOneReplacesAWaitingOne() throws InterruptedException {
        CountDownLatch began = new CountDownLatch(1);
        CountDownLatch end = new CountDownLatch(1);
        AtomicBoolean ended = new AtomicBoolean();
        AtomicInteger replaced = new AtomicInteger();
        AtomicBoolean wasAlone = new AtomicBoolean();
        CountDownLatch last = new CountDownLatch(1);
        time.next(Duration.ZERO, () -> {
            began.countDown();
            try {
                end.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            ended.set(true);
        });
        began.await();
        for (int i = 0; i < 1000; i++) {
            time.next(Duration.ZERO, replaced::incrementAndGet);
        }
        time.next(Duration.ZERO, () -> {
            wasAlone.set(ended.get());
            last.countDown();
        });
        end.countDown();
        last.await();
        assertThat(wasAlone).isTrue();
        assertThat(replaced).hasValue(0);
        time.close();
    }

    @Test
    void close_interruptsTheRunningTask_andDropsTheNext() throws InterruptedException {
        CountDownLatch began = new CountDownLatch(1);
        AtomicBoolean interrupted = new AtomicBoolean();
        AtomicInteger later = new AtomicInteger();
        time.next(Duration.ZERO, () -> {
            began.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException e) {
                interrupted.set(true);
                time.next(Duration.ZERO, later::incrementAndGet);
            }
        });
        began.await();
        long start = System.nanoTime();
        time.close();
        boolean hasFinished = interrupted.get();
        boolean hasTimedOut = System.nanoTime() - start >= Duration.ofSeconds(1).toNanos();
        assertThat(hasFinished || hasTimedOut)
                .as("close waits for the task, for up to a second")
                .isTrue();
        await().untilTrue(interrupted);
        assertThat(later).hasValue(0);
    }

    @Test
    void aTaskThatThrows_leavesTheNextItsTurn() {
        Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
        AtomicInteger thrown = new AtomicInteger();
        Thread.setDefaultUncaughtExceptionHandler((thread, problem) -> thrown.incrementAndGet());
        try {
            time.next(Duration.ZERO, () -> {
                throw new IllegalStateException("a defect");
            });
            await().dontCatchUncaughtExceptions().until(() -> thrown.get() == 1);
            AtomicInteger next = new AtomicInteger();
            time.next(Duration.ZERO, next::incrementAndGet);
            await().until(() -> next.get() == 1);
        } finally {
            Thread.setDefaultUncaughtExceptionHandler(before);
            time.close();
        }
    }
}
