package io.rollcall.server.registry.watch;

import org.jspecify.annotations.Nullable;

/**
 * Relays a watch stream's callbacks to a subscription that may not exist yet. The subscription is delayed when a client
 * resumes from a revision that a standby gateway (one that does not own the namespace) has not reached, because the
 * standby must first catch up. Thread-safe.
 */
public final class DeferredSubscription {
    private @Nullable Subscription subscription;
    private boolean isCanceled;

    /**
     * Attaches the subscription and starts sending its messages. If the call has already closed, stops the subscription
     * instead.
     */
    public synchronized void attach(Subscription started) {
        subscription = started;
        if (isCanceled) {
            started.stop();
        } else {
            started.wake();
        }
    }

    /** Stops the subscription, immediately or when it is attached. */
    public synchronized void cancel() {
        isCanceled = true;
        if (subscription != null) {
            subscription.stop();
        }
    }

    /** Notifies the subscription, if there is one, that the stream can accept more messages. */
    public synchronized void onReady() {
        if (subscription != null) {
            subscription.onReady();
        }
    }
}
