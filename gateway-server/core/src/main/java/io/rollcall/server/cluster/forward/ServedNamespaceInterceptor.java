package io.rollcall.server.cluster.forward;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;

/**
 * Refuses a forwarded write with {@code NOT_OWNER} if this gateway does not serve the caller's namespace. That happens
 * when a new namespace's record has reached the forwarding gateway but not yet this one. The forwarding gateway retries
 * the write until the record has arrived.
 */
public record ServedNamespaceInterceptor(Registry registry) implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (registry.find(CurrentCall.caller().namespace()).isEmpty()) {
            throw NamespaceRegistry.notOwner();
        }
        return next.startCall(call, headers);
    }
}
