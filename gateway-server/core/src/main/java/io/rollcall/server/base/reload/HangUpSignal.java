package io.rollcall.server.base.reload;

import io.rollcall.process.Signals;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles SIGHUP, the conventional signal for making a daemon reload its files. An unhandled SIGHUP would terminate the
 * JVM, even during startup, so the handler is installed early. A signal that arrives before {@link #setAction} is
 * called remains pending. Thread-safe.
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
        try {
            signal.isIgnored = Signals.handle("HUP", signal::handleSignal);
        } catch (ReflectiveOperationException e) {
            log.warn(
                    "cannot install a SIGHUP handler; changed files are still reloaded automatically: {}",
                    e.toString());
        }
        return signal;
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
