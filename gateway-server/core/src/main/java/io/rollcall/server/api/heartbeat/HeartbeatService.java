package io.rollcall.server.api.heartbeat;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.auth.grpc.CurrentCall;
import io.rollcall.server.auth.identity.Caller;
import io.rollcall.server.error.NoOwnerRetry;
import io.rollcall.server.error.Replies;
import io.rollcall.server.liveness.DuplicateNodeDetector;
import io.rollcall.server.liveness.Lease;
import io.rollcall.server.liveness.Leases;
import io.rollcall.server.liveness.NamespaceLeases;
import io.rollcall.server.liveness.RemoteLeases;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.Registry;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Implements the Heartbeat and KeepAlive RPCs. This is the hot path: a heartbeat looks up a lease and updates one
 * timestamp, without blocking. The reply is deferred if the lease's expiry is being committed, or if the heartbeat must
 * be forwarded to the namespace's owner. Thread-safe. The caller's identity is read from the current gRPC context.
 */
public final class HeartbeatService {
    private final Leases leases;
    private final RemoteLeases remoteLeases;
    private final NoOwnerRetry retry;
    private final HeartbeatMessages messages;
    private final Executor deferredExecutor;

    /**
     * @param remoteLeases renews the leases of namespaces that another gateway owns
     * @param retry retries heartbeats from a KeepAlive stream while no gateway owns the namespace. Unary heartbeats are
     *     retried by an interceptor instead
     * @param duplicates the detector to notify of a heartbeat from a session that a newer registration has replaced
     * @param deferredExecutor the executor that sends deferred replies
     */
    public HeartbeatService(
            Registry registry,
            Leases leases,
            RemoteLeases remoteLeases,
            NoOwnerRetry retry,
            DuplicateNodeDetector duplicates,
            Executor deferredExecutor) {
        this.leases = leases;
        this.remoteLeases = remoteLeases;
        this.retry = retry;
        this.messages = new HeartbeatMessages(registry, duplicates);
        this.deferredExecutor = deferredExecutor;
    }

    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> reply) {
        Caller caller = CurrentCall.caller();
        NodeId id = NodeId.of(request.getNodeId());
        NamespaceName namespace = caller.namespace();
        long now = leases.now();
        NamespaceLeases namespaceLeases = leases.find(namespace);
        if (namespaceLeases == null) {
            Replies.send(
                    reply,
                    remoteLeases.renew(namespace, id, request.getIncarnation()),
                    session -> messages.reply(namespace, id, request.getIncarnation(), session.isPresent()));
            return;
        }
        Lease lease = namespaceLeases.find(id, request.getIncarnation());
        if (namespaceLeases.tryRenew(lease, now)) {
            Replies.send(reply, messages.acknowledged(namespace));
            return;
        }
        CompletableFuture<Boolean> outcome = namespaceLeases.renewAsync(lease, now);
        Replies.send(
                reply,
                outcome,
                renewed -> messages.reply(namespace, id, request.getIncarnation(), renewed),
                outcome.isDone() ? Runnable::run : deferredExecutor);
    }

    /**
     * Returns how many heartbeats, unary or streamed, this gateway has acknowledged in the namespace since startup.
     */
    public long acknowledgedCount(NamespaceName namespace) {
        return messages.acknowledgedCount(namespace);
    }

    /** Opens a stream of heartbeats; see {@link KeepAliveService}. */
    public StreamObserver<HeartbeatRequest> keepAlive(StreamObserver<HeartbeatResponse> reply) {
        return KeepAliveService.open(
                CurrentCall.caller(),
                leases,
                remoteLeases,
                retry,
                messages,
                (ServerCallStreamObserver<HeartbeatResponse>) reply,
                deferredExecutor);
    }
}
