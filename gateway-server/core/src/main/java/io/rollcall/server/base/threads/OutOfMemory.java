package io.rollcall.server.base.threads;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how to handle an {@link OutOfMemoryError}. If the heap or metaspace is exhausted, the process exits with code
 * 3. If direct (off-heap) memory is exhausted while the gateway handles a single call, only that call is refused. If
 * direct memory is exhausted on a thread that serves the whole gateway, the process also exits with code 3.
 *
 * <p>Only the outermost code of a thread or a call uses this class: the executors, the uncaught exception handler, the
 * outer interceptor, and callbacks of libraries that would swallow the error. Other code lets an {@code Error}
 * propagate, or uses {@link CatchAll} if it must continue after one.
 *
 * <p>The option {@code -XX:+ExitOnOutOfMemoryError} cannot replace this class. It makes the JVM exit when the heap or
 * metaspace is exhausted, but does not cover errors from {@code java.nio.Bits}, Netty's {@code OutOfDirectMemoryError},
 * or the failure to create a native thread.
 *
 * <p>The code that exits the process allocates no memory. This class never exits the process unless {@link #arm} has
 * been called. Thread-safe.
 */
public final class OutOfMemory {
    /**
     * The exit code after an out-of-memory error. The JVM uses the same code for {@code -XX:+ExitOnOutOfMemoryError}.
     */
    public static final int EXIT_CODE = 3;

    private static final Logger log = LoggerFactory.getLogger(OutOfMemory.class);
    private static final String EXIT_MESSAGE = "The gateway is out of memory and is exiting with code " + EXIT_CODE
            + ". If the store is durable, no acknowledged change was lost. Restart the gateway with more"
            + " memory (-Xmx) or with lower quotas.";

    /**
     * Message prefixes that identify an OutOfMemoryError as unrelated to the heap. Such errors are thrown when off-heap
     * memory cannot be allocated or a native thread cannot be created.
     */
    private static final String[] OFF_HEAP_PREFIXES = {
        "Cannot reserve ", "Direct buffer memory", "Unable to allocate ", "Map failed", "unable to create native thread"
    };

    private static final int MAX_CAUSE_DEPTH = 8;
    private static volatile @Nullable OutOfMemory armed;

    private final OutputStream err;
    private final IntConsumer halt;
    private volatile byte[] exitLine = line(EXIT_MESSAGE);
    private volatile boolean isExiting;

    /**
     * @param halt terminates the process with the given exit code. Tests may pass a function that returns normally.
     */
    OutOfMemory(OutputStream err, IntConsumer halt) {
        this.err = err;
        this.halt = halt;
    }

    /**
     * Enables exiting the process on an out-of-memory error, and installs an uncaught exception handler that checks for
     * such errors. Intended to be called from {@code main}.
     */
    public static void arm() {
        arm(new OutOfMemory(
                new FileOutputStream(FileDescriptor.err),
                code -> Runtime.getRuntime().halt(code)));
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {
            exitIfOutOfMemory(thrown);
            log.error("thread {} terminated with an uncaught exception", thread.getName(), thrown);
        });
    }

    static void arm(@Nullable OutOfMemory handler) {
        armed = handler;
        find(new OutOfMemoryError("not a real error: created only to preload the out-of-memory handler"));
    }

    /**
     * Switches the message that is printed before an out-of-memory exit from plain text to a JSON log entry. The entry
     * is built now, while memory is still available, so it cannot include a timestamp. Must be called after
     * {@link #arm}.
     */
    public static void reportAsJson() {
        OutOfMemory handler = armed;
        if (handler != null) {
            handler.exitLine = line(
                    "{\"level\":\"ERROR\",\"logger\":\"" + log.getName() + "\",\"message\":\"" + EXIT_MESSAGE + "\"}");
        }
    }

    private static byte[] line(String text) {
        return (text + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Exits the process if {@code thrown} is, or was caused by, any kind of {@link OutOfMemoryError}. Use this method
     * on threads that serve the whole gateway, where there is no single call that could be failed instead.
     */
    public static void exitIfOutOfMemory(Throwable thrown) {
        OutOfMemory handler = armed;
        if (handler != null && find(thrown) != null) {
            handler.exit();
        }
    }

    /**
     * Exits the process if {@code thrown} shows that the heap is exhausted. Intended for code that handles a single
     * call.
     *
     * @return true if off-heap memory is exhausted, in which case the caller must refuse the call and raise an alarm;
     *     false for any other error
     */
    public static boolean exitOrRefuse(Throwable thrown) {
        OutOfMemoryError error = find(thrown);
        if (error == null) {
            return false;
        }
        if (isOffHeap(error)) {
            return true;
        }
        exitIfOutOfMemory(error);
        return false;
    }

    /**
     * Halts the process if an exit after an OutOfMemoryError is stuck. This happens when the exiting thread blocks
     * while it writes the error message. The watchdog calls this method every second.
     */
    static void haltIfExitIsBlocked() {
        OutOfMemory handler = armed;
        if (handler != null && handler.isExiting) {
            handler.halt.accept(EXIT_CODE);
        }
    }

    private void exit() {
        // Set the flag before writing the message, so that the watchdog can halt the process if the write blocks.
        isExiting = true;
        try {
            err.write(exitLine);
        } catch (IOException | RuntimeException | Error _) {
            halt.accept(EXIT_CODE);
        }
        halt.accept(EXIT_CODE);
    }

    private static @Nullable OutOfMemoryError find(Throwable thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < MAX_CAUSE_DEPTH; depth++) {
            if (cause instanceof OutOfMemoryError error) {
                return error;
            }
            cause = cause.getCause();
        }
        return null;
    }

    private static boolean isOffHeap(OutOfMemoryError error) {
        if (error.getClass() != OutOfMemoryError.class) {
            // When the heap is full, the JVM throws OutOfMemoryError itself and never a subclass. A subclass comes from
            // a library such as Netty, so treat it as an off-heap error.
            return true;
        }
        String message = error.getMessage();
        if (message != null) {
            for (String prefix : OFF_HEAP_PREFIXES) {
                if (message.startsWith(prefix)) {
                    return true;
                }
            }
        }
        return false;
    }
}
