package io.rollcall.server.cluster.forward;

import io.rollcall.peer.HeartbeatOutcome;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.cluster.peer.HeartbeatForwarder;
import io.rollcall.server.cluster.peer.PeerLinks;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.liveness.RemoteLeases;
import io.rollcall.server.registry.liveness.RenewableSession;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Renews the leases of nodes whose namespace is owned by another gateway, by forwarding their heartbeats to that
 * gateway. Thread-safe.
 *
 * @param isServing returns false once this gateway is shutting down. Heartbeat streams that break after that point
 *     are not reported to the namespace's owner, because the owner would then suspect healthy nodes.
 * @param deferredExecutor sends delayed heartbeat responses. A response is delayed until this gateway's copy of the
 *     namespace has caught up with the owner's. Without this executor, the registry's writer thread would send
 *     these responses.
 */
record PeerLeases(
        PeerLinks peers,
        PeerStatistics statistics,
        Registry registry,
        BooleanSupplier isServing,
        Executor deferredExecutor)
        implements RemoteLeases {

    @Override
    public CompletableFuture<Optional<RenewableSession>> renew(
            NamespaceName namespace, NodeId node, long incarnationNumber) {
        HeartbeatForwarder heartbeats;
        try {
            heartbeats = peers.link(namespace).heartbeats();
        } catch (RefusedException e) {
            return CompletableFuture.failedFuture(e);
        }
        statistics.recordForwarded(PeerStatistics.CallType.HEARTBEAT);
        return heartbeats
                .forward(namespace, node, incarnationNumber)
                .thenCompose(outcome -> switch (outcome.getOutcome()) {
                    case OUTCOME_ACCEPTED ->
                        awaitLocalRevision(namespace, outcome)
                                .thenApply(_ -> Optional.of(new RemoteSession(
                                        new LeaseTiming(outcome.getHeartbeatIntervalMs(), outcome.getNodeTimeoutMs()),
                                        followsPause -> {
                                            if (isServing.getAsBoolean()) {
                                                heartbeats.reportBrokenStream(
                                                        namespace,
                                                        node,
                                                        incarnationNumber,
                                                        outcome.getReceivedAt(),
                                                        followsPause);
                                            }
                                        })));
                    case OUTCOME_NOT_FOUND ->
                        awaitLocalRevision(namespace, outcome).thenApply(_ -> Optional.empty());
                    default -> CompletableFuture.failedFuture(NamespaceRegistry.notOwner());
                });
    }

    /**
     * Returns a future that completes once this gateway's copy of the namespace has caught up to the revision in
     * {@code outcome}, which is the owner's reply to a forwarded heartbeat.
     */
    private CompletableFuture<?> awaitLocalRevision(NamespaceName namespace, HeartbeatOutcome outcome) {
        CompletableFuture<?> caughtUp = registry.of(namespace).barrier().catchUp(outcome.getRevision());
        return caughtUp.isDone() ? caughtUp : caughtUp.thenRunAsync(() -> {}, deferredExecutor);
    }

    private record RemoteSession(LeaseTiming announcedTiming, Consumer<Boolean> onBrokenStream)
            implements RenewableSession {
        @Override
        public void recordBrokenStream(long lastHeartbeat, long now, boolean followsPause) {
            onBrokenStream.accept(followsPause);
        }
    }
}
