package io.rollcall.client.internal.concurrent;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the application's callbacks so that a failing callback cannot stop a session or a watch. */
public final class Callbacks {
    private static final Logger log = LoggerFactory.getLogger(Callbacks.class);
    private static final long SLOW_SECONDS = 3;

    private Callbacks() {}

    /**
     * Runs the callback and logs anything that it throws. This includes errors, such as a failed assertion, and checked
     * exceptions, which code in other JVM languages can throw without declaring them. A callback that is still running
     * after {@value #SLOW_SECONDS} seconds is logged with its stack trace.
     *
     * @param source the subject of the log message, such as "A watch listener"
     * @return whether the callback returned normally
     */
    public static boolean run(String source, Runnable callback) {
        Thread thread = Thread.currentThread();
        Future<?> warning = SharedThreads.INSTANCE.schedule(
                () -> warnAboutSlow(source, thread), TimeUnit.SECONDS.toNanos(SLOW_SECONDS));
        try {
            callback.run();
            return true;
        } catch (Throwable e) {
            log.warn("{} threw an exception, which the client ignores", source, e);
            return false;
        } finally {
            warning.cancel(false);
        }
    }

    private static void warnAboutSlow(String source, Thread thread) {
        Throwable location = new Throwable("the thread " + thread.getName() + " is here");
        location.setStackTrace(thread.getStackTrace());
        log.warn(
                "{} has blocked for {} s, which delays its later events; do slow work on another thread",
                source,
                SLOW_SECONDS,
                location);
    }
}
