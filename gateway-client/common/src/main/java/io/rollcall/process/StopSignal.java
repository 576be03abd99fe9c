package io.rollcall.process;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Lets a long-running program stop cleanly on SIGTERM or Ctrl-C. By default, the JVM exits with 143 after SIGTERM,
 * which systemd counts as a failure. This class halts the JVM, so a library must not use it.
 */
public final class StopSignal {
    private static final int TIMEOUT_SECONDS = 20;

    private StopSignal() {}

    /**
     * Runs a command on the calling thread, and interrupts that thread on SIGTERM or Ctrl-C. The process then exits
     * with this method's result. However, if the interrupted command throws an exception that the interrupt did not
     * cause, or does not stop within {@value #TIMEOUT_SECONDS} s, the process exits with the JVM's default code for the
     * signal, such as 143.
     *
     * @return the command's exit code, or 0 if the command was interrupted
     */
    public static int run(Callable<Integer> command) throws Exception {
        return run(command, Duration.ZERO);
    }

    /** Like {@link #run(Callable)}, for a command that needs additional time to stop. */
    public static int run(Callable<Integer> command, Duration stopTime) throws Exception {
        Thread thread = Thread.currentThread();
        CompletableFuture<OptionalInt> result = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(thread, result, stopTime), "stop"));
        OptionalInt exitCode = OptionalInt.empty();
        try {
            exitCode = OptionalInt.of(command.call());
        } catch (Exception e) {
            // Not every interrupted command throws InterruptedException. A call to the gateway that is canceled by the
            // interrupt throws another exception, but leaves the thread's interrupt flag set.
            if (!(e instanceof InterruptedException) && !Thread.interrupted()) {
                throw e;
            }
            exitCode = OptionalInt.of(0);
        } finally {
            result.complete(exitCode);
        }
        return exitCode.getAsInt();
    }

    private static void stop(Thread thread, CompletableFuture<OptionalInt> result, Duration stopTime) {
        if (!result.isDone()) {
            thread.interrupt();
            result.completeOnTimeout(OptionalInt.empty(), stopTime.toSeconds() + TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join()
                    .ifPresent(Runtime.getRuntime()::halt);
        }
    }
}
