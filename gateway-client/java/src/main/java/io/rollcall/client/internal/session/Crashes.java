package io.rollcall.client.internal.session;

import io.rollcall.client.GatewayException;
import io.rollcall.text.Printable;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Decides whether an exception is reported to the gateway as a node's failure, and remembers the uncaught exception
 * that ends this process (H2). Thread-safe.
 *
 * <p>This class only supplies the failure that a deregistration reports, and never deregisters a node itself. Once all
 * members have deregistered, a new cluster may start without any check that their servers have stopped (B4). Only the
 * program or its adapter knows when its server has stopped, so it must choose when to deregister.
 */
public final class Crashes {
    private static final AtomicReference<String> UNCAUGHT = new AtomicReference<>("");

    private Crashes() {}

    /**
     * Returns the exception's class name, which the node reports to the gateway as its failure. Returns an empty string
     * if the node was asked to stop, that is, if the thread was interrupted or the JVM is shutting down.
     */
    public static String describe(Throwable cause) {
        boolean isInterrupted =
                cause instanceof InterruptedException || Thread.currentThread().isInterrupted();
        return isInterrupted || isShuttingDown() ? "" : typeOf(cause);
    }

    /**
     * Returns the exception's class name, for a failure report. The report omits the exception's message, because the
     * message may contain secrets, and every node of the namespace can read the report.
     */
    private static String typeOf(Throwable cause) {
        return Printable.line(cause.getClass().getName(), Printable.MAX_MESSAGE_LENGTH);
    }

    /**
     * Returns the class name of the uncaught exception that is making the JVM exit, or an empty string if there is
     * none.
     */
    static String uncaught() {
        return Objects.requireNonNull(UNCAUGHT.get());
    }

    /** See {@link io.rollcall.client.GatewayClient#exitWithFailure}. */
    public static void exit(Thread thread, Throwable cause) {
        // An exception during the shutdown is no failure. After SIGTERM, the shutdown hooks close what other threads
        // still use, which makes those threads throw.
        boolean isShuttingDown = isShuttingDown();
        if (isShuttingDown && (cause instanceof IllegalStateException || cause instanceof GatewayException)) {
            // A closed client throws these. With a stack trace, Ctrl-C would look like a crash.
            System.err.println("Thread \"" + thread.getName() + "\" ended during the shutdown: " + cause);
            return;
        }
        boolean isFirst = !isShuttingDown && UNCAUGHT.compareAndSet("", typeOf(cause));
        // The program may have no logging provider, so print what the JVM would have printed.
        System.err.print("Exception in thread \"" + thread.getName() + "\" ");
        cause.printStackTrace(System.err);
        if (isFirst) {
            // Exit on a new thread. System.exit never returns, so a shutdown hook that waits for this thread would
            // hang.
            Thread exit =
                    Thread.ofPlatform().name("rollcall-exit").daemon(false).unstarted(() -> System.exit(1));
            try {
                exit.start();
            } catch (OutOfMemoryError _) {
                System.exit(1);
            }
        }
    }

    /** Returns whether the JVM has begun to run its shutdown hooks. */
    public static boolean isShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException _) {
            return true;
        }
    }
}
