package io.rollcall.client.internal.session;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Lets a node deregister if the JVM exits while the node is still joining, as after SIGTERM. A program cannot arrange
 * that itself, because it has nothing to close until its framework has started. Without the deregistration, the gateway
 * would list the node as failed.
 *
 * <p>Until this object is closed, a shutdown hook interrupts the thread that has created it, and waits for
 * {@link #close}. That thread then stops its framework and deregisters, as after any other interrupt. The hook does not
 * deregister the node itself, because the framework may already be running (B4). Thread-safe.
 */
public final class InterruptOnShutdown implements AutoCloseable {
    /** Limits the wait for a thread that cannot respond, for example because it has called {@code System.exit}. */
    private static final long MAX_WAIT_SECONDS = 10;

    private final Thread joining = Thread.currentThread();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread hook = new Thread(this::interruptAndWait, "rollcall-cancel-join");

    /** @throws IllegalStateException if the JVM is already shutting down */
    public InterruptOnShutdown() {
        Runtime.getRuntime().addShutdownHook(hook);
    }

    private void interruptAndWait() {
        joining.interrupt();
        try {
            if (!closed.await(MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
                // Logging providers stop in their own shutdown hooks.
                System.err.println("The Rollcall node is exiting without deregistering, because the thread "
                        + joining.getName() + " has not stopped joining.");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Call this method once the node has joined or deregistered. Further calls have no effect. */
    @Override
    public void close() {
        closed.countDown();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The JVM is shutting down, so the hook is already running. It ends now.
        }
    }
}
