package io.rollcall.server.base.error;

import io.grpc.Context;
import java.util.Optional;

/**
 * Carries a rate limit refusal in the gRPC context until the effect of the call is known. A node that exceeds its own
 * write rate limit may still make calls that change little or nothing in the registry, such as a repeated registration.
 * A service that handles a write must therefore check {@link #current}. If a refusal is present and the write would
 * make a larger change, the service must throw the refusal.
 */
public final class DeferredRefusal {
    /**
     * The gRPC context key that holds the deferred refusal. The key has a value only if the calling node has exceeded
     * its rate limit.
     */
    public static final Context.Key<RefusedException> KEY = Context.key("rollcall-deferred-refusal");

    private DeferredRefusal() {}

    /** Returns the deferred refusal of the call that this thread is serving, if any. */
    public static Optional<RefusedException> current() {
        return Optional.ofNullable(KEY.get());
    }
}
