package io.rollcall.server.api.watch;

import com.google.common.primitives.Longs;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.admission.CallMemory;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.api.registry.EncodedReply;
import io.rollcall.server.api.registry.NodeLists;
import io.rollcall.server.api.registry.ReadService;
import io.rollcall.server.api.registry.ReplyEnvelope;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LostBranchDetector;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.watch.DeferredSubscription;
import io.rollcall.server.registry.watch.Feed;
import io.rollcall.server.registry.watch.ResumePoint;
import io.rollcall.server.registry.watch.Subscription;
import io.rollcall.v1.WatchNodesRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Implements the WatchNodes RPC. Thread-safe. The caller's identity is read from the current gRPC context. */
public record WatchService(
        Registry registry,
        Feed feed,
        LostBranchDetector lostBranches,
        NodeLists lists,
        ChangeMessages changes,
        ReplyEnvelope envelope) {

    /**
     * Starts a watch and returns immediately. The stream stays open until the client cancels it or the gateway closes
     * it.
     */
    public void watchNodes(WatchNodesRequest request, StreamObserver<EncodedReply> reply) {
        Caller caller = CurrentCall.caller();
        NamespaceName namespace = caller.namespace();
        ServerCallStreamObserver<EncodedReply> stream = (ServerCallStreamObserver<EncodedReply>) reply;
        CompletableFuture<NamespaceState> state = awaitState(request, registry.of(namespace));
        WatchMessages messages =
                new WatchMessages(stream, CallMemory.current(), CurrentCall.lastHeartbeat(), this, namespace);
        Function<NamespaceState, Subscription> subscribe =
                reached -> feed.subscribe(namespace, resumePoint(request, namespace, reached, caller), messages);
        CompletableFuture<Subscription> subscribed = state.isDone()
                ? CompletableFuture.completedFuture(subscribe.apply(state.join()))
                : state.thenApplyAsync(subscribe, feed.pool());
        DeferredSubscription subscription = new DeferredSubscription();
        stream.setOnCancelHandler(subscription::cancel);
        // The gateway may close the call itself, for example when the caller's credentials expire.
        stream.setOnCloseHandler(subscription::cancel);
        stream.setOnReadyHandler(subscription::onReady);
        subscribed.thenAccept(subscription::attach).exceptionally(failure -> {
            reply.onError(failure.getCause() == null ? failure : failure.getCause());
            return null;
        });
    }

    private CompletableFuture<NamespaceState> awaitState(WatchNodesRequest request, NamespaceRegistry namespace) {
        // Wait for the revisions that the request names, and also for the namespace's current revision, to reach the
        // watch feed. A change becomes visible to ordinary reads slightly before it reaches the feed. Without the wait
        // for the current revision, a watch could start from an older state than a read has already returned.
        return ReadService.await(
                namespace,
                Longs.max(
                        lastSeenRevision(request),
                        ReadService.revision(request.getNotBefore(), registry),
                        namespace.state().revision()));
    }

    /**
     * Returns the last revision that the watcher has seen. Returns 0 if the watcher has seen no revision, or if the
     * registry id in the request differs from this registry's id.
     */
    private long lastSeenRevision(WatchNodesRequest request) {
        if (request.getAfterRevision() < 0) {
            throw Refusal.BAD_FIELD.because("after_revision: " + request.getAfterRevision() + " (expected: 0 or more)");
        }
        return request.getRegistryId().equals(registry.id()) ? request.getAfterRevision() : 0;
    }

    private ResumePoint resumePoint(
            WatchNodesRequest request, NamespaceName namespace, NamespaceState state, Caller caller) {
        if (!request.hasAfterRevision()) {
            return ResumePoint.snapshot();
        }
        boolean isThisRegistry = request.getRegistryId().equals(registry.id());
        if (isThisRegistry
                && !lostBranches.isInHistory(
                        namespace, state, request.getBranch(), request.getAfterRevision(), caller)) {
            return ResumePoint.resync("revision " + request.getAfterRevision()
                    + " is not in this registry's history; the store may have been restored to an earlier state");
        }
        return ResumePoint.resume(request.getAfterRevision(), request.getRegistryId(), state.revision(), registry.id());
    }
}
