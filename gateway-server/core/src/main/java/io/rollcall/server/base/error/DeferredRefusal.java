package io.rollcall.server.base.error;

import io.grpc.Context;
import java.util.Optional;

/**
 * Holds a refusal in the gRPC context, so that the service can decide later whether to throw it.
 *
 * <p>A node that has exceeded its own write rate limit may still make calls that change little or nothing in the
 * registry, such as a repeated registration. Only the service can determine how much a call changes, so the rate
 * limiter stores its refusal here instead of throwing it. A service that handles a write must check {@link #current}.
 * If a refusal is present and the write would make more than a minor change, the service must throw the refusal.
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
