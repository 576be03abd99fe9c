package io.rollcall.server.liveness;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.failure.Patience;
import io.rollcall.server.failure.Replies;
import io.rollcall.server.identity.Caller;
import io.rollcall.server.identity.grpc.CurrentCall;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.Registry;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Serves Heartbeat and KeepAlive. The hot path: it looks up a lease and updates one number; it never blocks. A
 * heartbeat for a lease whose expiry is being committed is answered when the outcome is known, and one for which another
 * gateway decides when that has answered. Thread-safe; the caller comes from the current gRPC context.
 */
public final class HeartbeatService {
    private final Leases leases;
    private final DistantLeases distant;
    private final Patience patience;
    private final HeartbeatMessages messages;
    private final Executor late;

    /**
     * @param distant asked where another gateway decides
     * @param patience with which streams wait for one that does; calls are repeated by who holds them
     * @param duplicates notified of heartbeats of replaced sessions
     * @param late answers heartbeats that had to wait
     */
    public HeartbeatService(
            Registry registry,
            Leases leases,
            DistantLeases distant,
            Patience patience,
            DuplicateNodes duplicates,
            Executor late) {
        this.leases = leases;
        this.distant = distant;
        this.patience = patience;
        this.messages = new HeartbeatMessages(registry, duplicates);
        this.late = late;
    }

    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> reply) {
        Caller caller = CurrentCall.caller();
        NodeId id = NodeId.of(request.getNodeId());
        NamespaceName namespace = caller.namespace();
        long now = leases.now();
        NamespaceLeases running = leases.find(namespace);
        if (running == null) {
            Replies.send(
                    reply,
                    distant.beat(namespace, id, request.getIncarnation()),
                    heard -> messages.answer(namespace, id, request.getIncarnation(), heard.isPresent()));
            return;
        }
        Lease lease = running.find(id, request.getIncarnation());
        if (running.counts(lease, now)) {
            Replies.send(reply, messages.acknowledged(namespace));
            return;
        }
        CompletableFuture<Boolean> outcome = running.outcome(lease, now);
        Replies.send(
                reply,
                outcome,
                counts -> messages.answer(namespace, id, request.getIncarnation(), counts),
                outcome.isDone() ? Runnable::run : late);
    }

    /** Returns how many heartbeats of a namespace kept a lease alive since the start, streams included. */
    public long acknowledged(NamespaceName namespace) {
        return messages.acknowledgements(namespace);
    }

    /** Opens a stream of heartbeats; see {@link KeepAliveService}. */
    public StreamObserver<HeartbeatRequest> keepAlive(StreamObserver<HeartbeatResponse> reply) {
        return KeepAliveService.open(
                CurrentCall.caller(),
                leases,
                distant,
                patience,
                messages,
                (ServerCallStreamObserver<HeartbeatResponse>) reply,
                late);
    }
}
