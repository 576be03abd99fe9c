package io.rollcall.server.api;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.server.auth.grpc.CurrentCall;
import io.rollcall.server.auth.identity.Caller.NodeCaller;
import io.rollcall.server.error.Refusal;
import io.rollcall.server.registry.Registry;

/**
 * Refuses the calls of node 0 during a rolling upgrade from a version whose node ids start at 1. A gateway of that
 * version would treat the node's stored row as corrupt, and fail a whole batch of forwarded heartbeats.
 */
final class NodeZeroInterceptor implements ServerInterceptor {
    private final Registry registry;

    NodeZeroInterceptor(Registry registry) {
        this.registry = registry;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!registry.acceptsNodeZeroAndReaders()
                && CurrentCall.caller() instanceof NodeCaller caller
                && caller.node().value() == 0) {
            throw Refusal.NOT_READY.because(
                    "node id 0 cannot be used until shortly after all gateways have been upgraded; try again later");
        }
        return next.startCall(call, headers);
    }
}
