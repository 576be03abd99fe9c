package io.rollcall.server.base.threads;

import com.google.errorprone.annotations.CheckReturnValue;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * Runs a task and catches anything that it throws. Use this class instead of {@code catch (Throwable)} on threads that
 * serve the whole gateway and must survive a failed task.
 *
 * <p>A thread does not survive running out of memory, however. If the task throws an {@link OutOfMemoryError} of any
 * kind, or an exception that was caused by one, this class exits the process.
 */
@CheckReturnValue
public final class CatchAll {
    private CatchAll() {}

    /** A task that returns no result. */
    @FunctionalInterface
    public interface Task {
        void run() throws Exception;
    }

    /** Runs the task, and returns the exception or error that it threw, or empty if it completed normally. */
    public static Optional<Throwable> failureOf(Task task) {
        try {
            task.run();
            return Optional.empty();
        } catch (Exception | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            return Optional.of(e);
        }
    }

    /** Returns the task's result. If the task throws, returns the result of {@code fallback} instead. */
    public static <T> T resultOf(Callable<T> task, Function<Throwable, T> fallback) {
        try {
            return task.call();
        } catch (Exception | Error e) {
            OutOfMemory.exitIfOutOfMemory(e);
            return fallback.apply(e);
        }
    }
}
