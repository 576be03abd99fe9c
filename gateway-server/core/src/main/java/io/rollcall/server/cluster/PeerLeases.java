package io.rollcall.server.cluster;

import io.rollcall.peer.HeartbeatOutcome;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.liveness.DistantLeases;
import io.rollcall.server.liveness.HeardSession;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** The leases at the gateways that decide. Thread-safe. */
public final class PeerLeases implements DistantLeases {
    private final PeerLinks peers;
    private final Registry registry;
    private final BooleanSupplier isServing;
    private final Executor late;

    /**
     * @param isServing false once this gateway ends: no node is suspected for a stream that it ends then
     * @param late answers what had to wait for the registry's writer, which must not send
     */
    public PeerLeases(PeerLinks peers, Registry registry, BooleanSupplier isServing, Executor late) {
        this.peers = peers;
        this.registry = registry;
        this.isServing = isServing;
        this.late = late;
    }

    @Override
    public CompletableFuture<Optional<HeardSession>> beat(
            NamespaceName namespace, NodeId node, long incarnationNumber) {
        PassedHeartbeats heartbeats;
        try {
            heartbeats = peers.link(namespace).heartbeats();
        } catch (RefusedException e) {
            return CompletableFuture.failedFuture(e);
        }
        return heartbeats.ask(namespace, node, incarnationNumber).thenCompose(outcome -> switch (outcome.getOutcome()) {
            case OUTCOME_COUNTS ->
                shownHere(namespace, outcome)
                        .thenApply(shown -> Optional.of((beat, now) -> {
                            if (isServing.getAsBoolean()) {
                                heartbeats.broke(namespace, node, incarnationNumber, outcome.getHeardAt());
                            }
                        }));
            case OUTCOME_NOT_FOUND -> shownHere(namespace, outcome).thenApply(shown -> Optional.empty());
            default -> CompletableFuture.failedFuture(NamespaceRegistry.decidedElsewhere());
        });
    }

    /** The answer tells of a state: this gateway may be behind it. */
    private CompletableFuture<?> shownHere(NamespaceName namespace, HeartbeatOutcome outcome) {
        CompletableFuture<?> shown = registry.of(namespace).stateFrom(outcome.getRevision());
        return shown.isDone() ? shown : shown.thenRunAsync(() -> {}, late);
    }
}
