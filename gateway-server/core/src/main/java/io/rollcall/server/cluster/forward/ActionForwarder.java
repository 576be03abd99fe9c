package io.rollcall.server.cluster.forward;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.peer.PeerLinks;
import io.rollcall.server.registry.ReadBarrier;
import io.rollcall.server.registry.Registry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Forwards an administrator's action to the namespace's owner. Reports success only after the resulting change has been
 * replicated to this gateway, so that the administrator's next console page shows it (R1). Thread-safe.
 */
record ActionForwarder(Registry registry, PeerLinks peers) implements ActionHandler {
    private static final ActionOutcome NOT_RECEIVED = ActionOutcome.newBuilder()
            .setRefusal("The change was applied, but this gateway has not received it from etcd, so this console still"
                    + " shows the earlier state. Check this gateway's connection to etcd.")
            .build();

    @Override
    public CompletableFuture<ActionOutcome> act(AdministratorAction action) {
        ReadBarrier barrier =
                registry.of(new NamespaceName(action.getNamespace())).barrier();
        AtomicReference<Metadata> trailers = new AtomicReference<>();
        CompletableFuture<ActionOutcome> answered =
                peers.act(action, MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));
        return answered.handle((_, _) -> revisionIn(trailers.get()))
                .thenCompose(barrier::beforeAnswering)
                .thenCombine(
                        answered,
                        (hasCaughtUp, outcome) ->
                                hasCaughtUp || !outcome.getRefusal().isEmpty() ? outcome : NOT_RECEIVED);
    }

    /**
     * Returns the namespace revision that the owner sent in the trailers of a forwarded action. Returns 0 if there are
     * no trailers, which happens if the call failed before it was sent.
     */
    private static long revisionIn(@Nullable Metadata trailers) {
        return trailers == null ? 0 : OwnerRevisionInterceptor.revisionIn(trailers);
    }
}
