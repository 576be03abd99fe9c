package io.rollcall.server.watch;

import org.jspecify.annotations.Nullable;

/**
 * A watcher whose subscription may begin only after its call: a standby first has to follow to the revision after which it
 * resumes. Thread-safe.
 */
final class LateSubscription {
    private @Nullable Subscription subscription;
    private boolean isOver;

    /** Ends the subscription at once if the call has ended meanwhile. */
    synchronized void begin(Subscription begun) {
        subscription = begun;
        if (isOver) {
            begun.end();
        } else {
            begun.wake();
        }
    }

    synchronized void end() {
        isOver = true;
        if (subscription != null) {
            subscription.end();
        }
    }

    synchronized void ready() {
        if (subscription != null) {
            subscription.ready();
        }
    }
}
