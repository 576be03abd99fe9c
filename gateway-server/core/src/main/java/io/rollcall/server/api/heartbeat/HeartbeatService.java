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
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.liveness.DuplicateNodeDetector;
import io.rollcall.server.registry.liveness.LeaseRenewer;
import io.rollcall.server.registry.liveness.RenewableSession;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.util.concurrent.Executor;

/**
 * Implements the Heartbeat and KeepAlive RPCs by passing each heartbeat to the {@link LeaseRenewer}. This is the hot
 * path, and it never blocks. Thread-safe. The caller's identity is read from the current gRPC context.
 */
public final class HeartbeatService {
    private final LeaseRenewer renewer;
    private final NoOwnerRetry retry;
    private final HeartbeatMessages messages;
    private final Freshness freshness;
    private final Executor deferredExecutor;

    /**
     * @param retry retries heartbeats from a KeepAlive stream while no gateway owns the namespace. Unary heartbeats are
     *     retried by an interceptor instead
     * @param duplicates the detector to notify of a heartbeat from a session that a newer registration has replaced
     * @param deferredExecutor the executor that fails a stream whose heartbeat is refused after a delay
     */
    public HeartbeatService(
            Registry registry,
            LeaseRenewer renewer,
            NoOwnerRetry retry,
            DuplicateNodeDetector duplicates,
            Executor deferredExecutor) {
        this.renewer = renewer;
        this.retry = retry;
        this.messages = new HeartbeatMessages(registry, duplicates);
        this.freshness = registry.freshness();
        this.deferredExecutor = deferredExecutor;
    }

    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> reply) {
        Caller caller = CurrentCall.caller();
        NamespaceName namespace = caller.namespace();
        NodeId id = HeartbeatMessages.nodeId(request, caller);
        long incarnation = request.getIncarnation();
        RenewableSession session = renewer.tryRenew(namespace, id, incarnation, renewer.now());
        if (session != null) {
            Replies.send(reply, messages.acknowledged(namespace, session));
            return;
        }
        Replies.send(
                reply,
                renewer.renew(namespace, id, incarnation),
                renewal -> renewal.isPresent()
                        ? messages.acknowledged(namespace, renewal.get().session())
                        : messages.notFound(namespace, id, incarnation));
    }

    /** Returns the number of the namespace's heartbeats that were acknowledged since the previous call. */
    public long takeHeartbeatCount(NamespaceName namespace) {
        return messages.takeHeartbeatCount(namespace);
    }

    /** Opens a stream of heartbeats; see {@link KeepAliveService}. */
    public StreamObserver<HeartbeatRequest> keepAlive(StreamObserver<HeartbeatResponse> reply) {
        return new KeepAliveService(
                        CurrentCall.caller(),
                        renewer,
                        retry,
                        messages,
                        freshness,
                        (ServerCallStreamObserver<HeartbeatResponse>) reply,
                        deferredExecutor)
                .start();
    }
}
