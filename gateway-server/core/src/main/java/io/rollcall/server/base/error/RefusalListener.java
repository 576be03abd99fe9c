package io.rollcall.server.base.error;

import io.grpc.Attributes;

/** A listener that is notified of each refused call. */
public interface RefusalListener {
    /** A listener that does nothing. */
    RefusalListener NOOP = (_, _, _) -> {};

    /**
     * Called once for each refused call. May run on any thread, including an event loop, so it must not block or throw.
     *
     * @param connection the attributes of the call's connection
     * @param method the full method name, as sent by the caller
     */
    void onRefused(Attributes connection, String method, RefusedException refusal);

    /** Returns a listener that notifies this listener and then {@code other}. */
    default RefusalListener and(RefusalListener other) {
        return (connection, method, refusal) -> {
            onRefused(connection, method, refusal);
            other.onRefused(connection, method, refusal);
        };
    }
}
