package io.rollcall.server.api.registry;

import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.access.limits.NamespaceQuotas;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.error.Replies;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Command;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NodeDetails;
import io.rollcall.server.registry.RecordLastUpdate;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.registry.ReportExit;
import io.rollcall.v1.NodeUpdate;
import io.rollcall.v1.RemoveNodeRequest;
import io.rollcall.v1.RemoveNodeResponse;
import io.rollcall.v1.ReportExitRequest;
import io.rollcall.v1.ReportExitResponse;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements RemoveNode and ReportExit. The caller's identity comes from the current gRPC context. Thread-safe. */
public final class DepartureService {
    private static final Logger log = LoggerFactory.getLogger(DepartureService.class);

    private final Registry registry;
    private final NamespaceQuotas quotas;
    private final Relaunches relaunches;
    private final ReplyEnvelope envelope;
    private final Clock clock;

    public DepartureService(
            Registry registry, NamespaceQuotas quotas, Relaunches relaunches, ReplyEnvelope envelope, Clock clock) {
        this.registry = registry;
        this.quotas = quotas;
        this.relaunches = relaunches;
        this.envelope = envelope;
        this.clock = clock;
    }

    public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> reply) {
        boolean isOperator = CurrentCall.caller() instanceof Caller.OperatorCaller;
        NodeId id = RegistryMessages.removedId(request, isOperator);
        String failure = NodeFields.failure(request.getFailure());
        RemoveNode.Kind kind = NodeFields.removal(request.getFailure(), request.getRetire(), isOperator);
        RemoveNode command = new RemoveNode(id, request.getIncarnation(), kind, failure, clock.instant());
        boolean hasUpdate = request.hasLastUpdate() && kind == RemoveNode.Kind.FAILURE;
        CompletableFuture<?> updated = hasUpdate
                ? applyLastUpdate(id, request.getIncarnation(), request.getLastUpdate())
                : CompletableFuture.completedFuture(null);
        Replies.send(
                reply,
                submitAfter(updated, command, id, kind == RemoveNode.Kind.FAILURE),
                removal -> removalReply(id, removal));
    }

    private RemoveNodeResponse removalReply(NodeId id, RemoveNode.Removal removal) {
        return envelope.stamp(RemoveNodeResponse.newBuilder(), removal.state())
                .setStatus(removal.found() ? "removed" : "not_found")
                .setNodeId(id.value())
                .setMessage(
                        removal.found()
                                ? ""
                                : "node " + id
                                        + " is not registered, or is registered with a different incarnation than the one in the request")
                .build();
    }

    public void reportExit(ReportExitRequest request, StreamObserver<ReportExitResponse> reply) {
        NodeId id = CurrentCall.node().node();
        String failure = NodeFields.failure(request.getFailure());
        ReportExit command = new ReportExit(id, request.getIncarnation(), failure, clock.instant());
        CompletableFuture<?> updated = request.hasLastUpdate() && !failure.isEmpty()
                ? applyLastUpdate(id, request.getIncarnation(), request.getLastUpdate())
                : CompletableFuture.completedFuture(null);
        Replies.send(
                reply,
                submitAfter(updated, command, id, !failure.isEmpty()),
                state -> envelope.stamp(ReportExitResponse.newBuilder(), state).build());
    }

    /** The future never fails, because a refused update must not prevent the report of the failure. */
    private CompletableFuture<?> applyLastUpdate(NodeId id, long incarnation, NodeUpdate update) {
        NamespaceName name = CurrentCall.caller().namespace();
        NamespaceRegistry namespace = registry.of(name);
        CompletableFuture<?> applied;
        try {
            NodeDetails details = NodeFields.details(
                    update.getIpAddress(), update.getPort(), update.getCapabilitiesList(), update.getMetadataMap(), "");
            Runnable release = quotas.budget()
                    .of(name)
                    .reserveRegistration(details, namespace.state().live(id));
            applied = namespace
                    .submit(
                            CurrentCall.identity(),
                            new RecordLastUpdate(
                                    id, incarnation, details, quotas.of(name).registry()))
                    .whenComplete((_, _) -> release.run());
        } catch (RefusedException e) {
            applied = CompletableFuture.failedFuture(e);
        }
        return applied.handle((_, failure) -> {
            if (failure != null) {
                log.debug("{}: the last update of node {} was dropped: {}", name, id, failure.getMessage());
            }
            return failure == null;
        });
    }

    private <R> CompletableFuture<R> submitAfter(
            CompletableFuture<?> earlier, Command<R> command, NodeId id, boolean isFailure) {
        NamespaceRegistry namespace = registry.of(CurrentCall.caller().namespace());
        CallIdentity identity = CurrentCall.identity();
        CompletableFuture<R> committed = earlier.thenCompose(_ -> namespace.submit(identity, command));
        return isFailure
                ? committed.thenCompose(
                        result -> relaunches.afterFailureReport(namespace, id).thenApply(_ -> result))
                : committed;
    }
}
