package io.rollcall.client.internal.concurrent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the application's callbacks so that a failing callback cannot stop a session or a watch. */
public final class Callbacks {
    private static final Logger log = LoggerFactory.getLogger(Callbacks.class);

    private Callbacks() {}

    /**
     * Runs the callback and logs anything that it throws. This includes errors, such as a failed assertion, and checked
     * exceptions, which code in other JVM languages can throw without declaring them.
     *
     * @param source the subject of the log message, such as "A watch listener"
     * @return whether the callback returned normally
     */
    public static boolean run(String source, Runnable callback) {
        try {
            callback.run();
            return true;
        } catch (Throwable e) {
            log.warn("{} threw an exception, which the client ignores", source, e);
            return false;
        }
    }
}
