package io.rollcall.server.api.heartbeat;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.error.NoOwnerRetry;
import io.rollcall.server.base.error.Replies;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.registry.liveness.LeaseRenewer;
import io.rollcall.server.registry.liveness.RenewableSession;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.util.concurrent.Executor;

/**
 * Implements the Heartbeat and KeepAlive RPCs by passing each heartbeat to the {@link LeaseRenewer}. This is the hot
 * path, and it never blocks. Thread-safe. The caller's identity is read from the current gRPC context.
 *
 * @param retry retries heartbeats from a KeepAlive stream while no gateway owns the namespace. Unary heartbeats are
 *     retried by an interceptor instead
 * @param deferredExecutor sends the error that ends a KeepAlive stream, if a heartbeat is refused asynchronously. The
 *     thread that completes such a heartbeat may hold another stream's lock, so it must not send the error itself.
 */
public record HeartbeatService(
        LeaseRenewer renewer,
        NoOwnerRetry retry,
        HeartbeatMessages messages,
        Freshness freshness,
        Executor deferredExecutor) {

    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> reply) {
        Caller caller = CurrentCall.caller();
        NamespaceName namespace = caller.namespace();
        NodeId id = HeartbeatMessages.nodeId(request, caller);
        long incarnation = request.getIncarnation();
        RenewableSession session = renewer.tryRenew(namespace, id, incarnation, renewer.now());
        if (session != null) {
            Replies.send(reply, messages.acknowledged(caller, request, session));
            return;
        }
        Replies.send(
                reply,
                renewer.renew(namespace, id, incarnation),
                renewal -> renewal.isPresent()
                        ? messages.acknowledged(caller, request, renewal.get().session())
                        : messages.notFound(namespace, id, incarnation));
    }

    /** Opens a stream of heartbeats; see {@link KeepAliveService}. */
    public StreamObserver<HeartbeatRequest> keepAlive(StreamObserver<HeartbeatResponse> reply) {
        return new KeepAliveService(CurrentCall.caller(), CurrentCall.lastHeartbeat(), this, (ServerCallStreamObserver<
                                HeartbeatResponse>)
                        reply)
                .start();
    }
}
