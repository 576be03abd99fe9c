package io.rollcall.server.access.grpc;

import io.grpc.Context;
import io.rollcall.server.access.auth.LastHeartbeat;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import java.util.Objects;

/** Provides the identity of the gRPC call that the current thread is serving. */
public final class CurrentCall {
    /**
     * The context key for the call's identity. {@link IdentityInterceptor} sets the value, and later interceptors and
     * services read it.
     */
    public static final Context.Key<CallIdentity> KEY = Context.key("rollcall-call-identity");

    static final Context.Key<LastHeartbeat> LAST_HEARTBEAT = Context.key("rollcall-last-heartbeat");

    private CurrentCall() {}

    /**
     * Returns the caller, its address and its credentials.
     *
     * @throws IllegalStateException if the current thread is not serving a call that passed the
     *     {@link IdentityInterceptor}
     */
    public static CallIdentity identity() {
        CallIdentity identity = KEY.get();
        if (identity == null) {
            throw new IllegalStateException("the current thread is not serving an authenticated call");
        }
        return identity;
    }

    /**
     * Returns the calling node, operator or reader.
     *
     * @throws IllegalStateException if there is no authenticated call, or its caller does not belong to a namespace
     */
    public static Caller caller() {
        Caller caller = identity().caller();
        if (caller == null) {
            throw new IllegalStateException(
                    "internal error: this method requires a caller that belongs to a namespace");
        }
        return caller;
    }

    /**
     * Returns the calling node. Use this method only to implement gRPC methods that are restricted to nodes.
     *
     * @throws IllegalStateException if the caller is not a node. This indicates a bug, because the permission check
     *     should have refused the call.
     */
    public static NodeCaller node() {
        if (caller() instanceof NodeCaller node) {
            return node;
        }
        throw new IllegalStateException(
                "internal error: a caller other than a node reached a method that only nodes may call");
    }

    /** Returns the last heartbeat of the call's connection. A call without a connection gets an instance of its own. */
    public static LastHeartbeat lastHeartbeat() {
        return Objects.requireNonNullElseGet(LAST_HEARTBEAT.get(), LastHeartbeat::new);
    }
}
