package io.rollcall.server.base.reload;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles SIGHUP, the conventional signal for making a daemon reload its files. An unhandled SIGHUP would terminate the
 * JVM, even during startup, so the handler is installed early. A signal that arrives before {@link #setAction} is
 * called remains pending.
 *
 * <p>This class accesses {@code sun.misc.Signal}, the JDK's only signal API, by reflection. Using that API directly
 * causes a compiler warning that cannot be suppressed, and the build treats warnings as errors. Thread-safe.
 */
public final class HangUpSignal {
    private static final Logger log = LoggerFactory.getLogger(HangUpSignal.class);

    private @Nullable Runnable action; // guarded by this
    private boolean isPending; // guarded by this
    private boolean isIgnored;

    HangUpSignal() {}

    /** Installs a SIGHUP handler for the lifetime of the process, replacing any previous handler. */
    public static HangUpSignal listen() {
        HangUpSignal signal = new HangUpSignal();
        signal.isIgnored = installHandler(signal::handleSignal);
        return signal;
    }

    /**
     * Installs the SIGHUP handler. Returns true if the process was started with SIGHUP ignored (for example by
     * {@code nohup}), in which case the JVM keeps ignoring the signal.
     */
    private static boolean installHandler(Runnable onSignal) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            InvocationHandler handling = (proxy, method, arguments) -> {
                onSignal.run();
                return null;
            };
            Object before = signal.getMethod("handle", signal, handler)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance("HUP"),
                            Proxy.newProxyInstance(
                                    HangUpSignal.class.getClassLoader(), new Class<?>[] {handler}, handling));
            return handler.getField("SIG_IGN").get(null).equals(before);
        } catch (ReflectiveOperationException e) {
            log.warn(
                    "cannot install a SIGHUP handler; changed files are still reloaded automatically: {}",
                    e.toString());
            return false;
        }
    }

    /** Returns whether the process was started with SIGHUP ignored, in which case the signal is never received. */
    public boolean isIgnored() {
        return isIgnored;
    }

    /**
     * Handles one SIGHUP by running the action that was passed to {@link #setAction}. If there is no action yet, marks
     * the signal as pending. Several pending signals count as one. Called on a JVM signal thread.
     */
    synchronized void handleSignal() {
        if (action == null) {
            isPending = true;
        } else {
            action.run();
        }
    }

    /**
     * Sets the action to run on each SIGHUP. If a signal is already pending, also runs the action immediately.
     *
     * @param action the action, which must not block
     */
    synchronized void setAction(Runnable action) {
        this.action = action;
        if (isPending) {
            isPending = false;
            action.run();
        }
    }
}
