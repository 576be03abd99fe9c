package io.rollcall.cli;

import java.util.concurrent.CountDownLatch;

/**
 * Blocks a long-running command until another thread requests a stop, or until the process receives SIGINT (Ctrl-C) or
 * SIGTERM.
 */
final class ShutdownLatch {
    private final CountDownLatch stopRequested = new CountDownLatch(1);
    private final CountDownLatch cleanedUp = new CountDownLatch(1);

    void stop() {
        stopRequested.countDown();
    }

    /**
     * Waits for a stop request or a signal, and then runs {@code cleanup}. After a signal, a shutdown hook keeps the
     * JVM alive until the cleanup has finished.
     */
    void await(Runnable cleanup) throws InterruptedException {
        Thread hook = new Thread(() -> {
            stopRequested.countDown();
            try {
                cleanedUp.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            stopRequested.await();
            cleanup.run();
        } finally {
            cleanedUp.countDown();
        }
    }
}
