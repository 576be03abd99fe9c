package io.rollcall.server.cluster.forward;

import io.grpc.stub.StreamObserver;
import io.rollcall.peer.BrokenStream;
import io.rollcall.peer.ForwardedHeartbeat;
import io.rollcall.peer.HeartbeatAgesReply;
import io.rollcall.peer.HeartbeatAgesRequest;
import io.rollcall.peer.HeartbeatBatch;
import io.rollcall.peer.HeartbeatOutcome;
import io.rollcall.peer.HeartbeatOutcome.Outcome;
import io.rollcall.peer.HeartbeatOutcomes;
import io.rollcall.peer.NamespaceHeartbeatAges;
import io.rollcall.peer.PeerServiceGrpc.PeerServiceImplBase;
import io.rollcall.peer.RefusedNodes;
import io.rollcall.peer.RefusedNodesReply;
import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.error.Replies;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.threads.OutOfMemory;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.liveness.LeaseRenewer;
import io.rollcall.server.registry.liveness.Leases;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives batches of heartbeats that other gateways forward to this gateway, and renews the leases in the namespaces
 * that this gateway owns. Thread-safe.
 *
 * <p>Each batch is answered immediately with the outcome of each heartbeat, as far as it is known. If a heartbeat
 * arrives while the expiry of its lease is being written to the store, its outcome is not known yet, and is sent later
 * in a separate message.
 */
public final class ForwardedHeartbeatService extends PeerServiceImplBase {
    private static final Logger log = LoggerFactory.getLogger(ForwardedHeartbeatService.class);

    /**
     * The maximum number of nodes per namespace in a report of late heartbeats. Other gateways request this report from
     * a namespace's owner to learn how long each unresponsive node has been silent. They only display these times, so
     * an incomplete report is acceptable.
     */
    private static final int MAX_REPORTED_NODES = 1_000;

    private final Registry registry;
    private final Leases leases;
    private final LeaseRenewer renewer;
    private final BooleanSupplier hasHandshakeBacklog;
    private final Executor workers;

    /**
     * @param workers the executor that scans all leases for late heartbeats, which can take several milliseconds
     */
    public ForwardedHeartbeatService(
            Registry registry,
            Leases leases,
            LeaseRenewer renewer,
            BooleanSupplier hasHandshakeBacklog,
            Executor workers) {
        this.registry = registry;
        this.leases = leases;
        this.renewer = renewer;
        this.hasHandshakeBacklog = hasHandshakeBacklog;
        this.workers = workers;
    }

    @Override
    public StreamObserver<HeartbeatBatch> heartbeats(StreamObserver<HeartbeatOutcomes> reply) {
        return new BatchObserver(reply);
    }

    /**
     * Handles the stream of heartbeat batches from one peer gateway. gRPC runs the stream's callbacks one at a time,
     * but heartbeat outcomes that become known later are sent from other threads.
     */
    private final class BatchObserver implements StreamObserver<HeartbeatBatch> {
        private final StreamObserver<HeartbeatOutcomes> reply;
        private boolean isClosed; // this object's monitor guards this field and all writes to the stream

        BatchObserver(StreamObserver<HeartbeatOutcomes> reply) {
            this.reply = reply;
        }

        @Override
        public void onNext(HeartbeatBatch batch) {
            HeartbeatOutcomes.Builder known = HeartbeatOutcomes.newBuilder();
            for (ForwardedHeartbeat heartbeat : batch.getHeartbeatsList()) {
                CompletableFuture<HeartbeatOutcome> outcome = renew(heartbeat);
                if (outcome.isDone()) {
                    known.addOutcomes(outcome.join());
                } else {
                    outcome.thenAccept(
                            late -> send(HeartbeatOutcomes.newBuilder().addOutcomes(late)));
                }
            }
            batch.getBrokenStreamsList().forEach(this::recordBrokenStream);
            send(known);
        }

        private synchronized void send(HeartbeatOutcomes.Builder outcomes) {
            if (!isClosed) {
                reply.onNext(outcomes.setHasHandshakeBacklog(hasHandshakeBacklog.getAsBoolean())
                        .build());
            }
        }

        private void recordBrokenStream(BrokenStream stream) {
            renewer.recordBrokenStream(
                    new NamespaceName(stream.getNamespace()),
                    NodeId.of(stream.getNodeId()),
                    stream.getIncarnation(),
                    stream.getReceivedAt(),
                    stream.getFollowsPause());
        }

        @Override
        public synchronized void onCompleted() {
            isClosed = true;
            reply.onCompleted();
        }

        /**
         * Called when the peer gateway disconnects. The nodes that sent heartbeats through that peer are not marked as
         * suspected, because those nodes can switch to another gateway.
         */
        @Override
        public synchronized void onError(Throwable cause) {
            isClosed = true;
            log.debug("a peer gateway's stream of forwarded heartbeats was closed", cause);
        }
    }

    @Override
    public void reportRefusedNodes(RefusedNodes request, StreamObserver<RefusedNodesReply> reply) {
        Replies.send(
                reply, new RefusedNodeReports(registry).store(request), _ -> RefusedNodesReply.getDefaultInstance());
    }

    @Override
    public void heartbeatAges(HeartbeatAgesRequest request, StreamObserver<HeartbeatAgesReply> reply) {
        Replies.send(reply, CompletableFuture.supplyAsync(this::heartbeatAges, workers), ages -> ages);
    }

    private HeartbeatAgesReply heartbeatAges() {
        HeartbeatAgesReply.Builder reply = HeartbeatAgesReply.newBuilder();
        leases.lateHeartbeatAges(MAX_REPORTED_NODES).forEach((namespace, ages) -> {
            NamespaceHeartbeatAges.Builder report = reply.addNamespacesBuilder().setNamespace(namespace.value());
            ages.forEach((node, age) -> report.addNodeIds(node.value()).addSeconds((int) age.toSeconds()));
        });
        return reply.build();
    }

    /**
     * Stores another gateway's reply to {@link #heartbeatAges}. For each unresponsive node in that gateway's
     * namespaces, the reply gives the time since the node's last heartbeat.
     */
    public static void storeHeartbeatAges(HeartbeatAgesReply reply, Leases leases) {
        for (NamespaceHeartbeatAges report : reply.getNamespacesList()) {
            Map<NodeId, Duration> ages = new HashMap<>();
            for (int i = 0; i < Math.min(report.getNodeIdsCount(), report.getSecondsCount()); i++) {
                ages.put(NodeId.of(report.getNodeIds(i)), Duration.ofSeconds(report.getSeconds(i)));
            }
            leases.remoteAges().update(new NamespaceName(report.getNamespace()), ages);
        }
    }

    /**
     * Renews a node's lease for one forwarded heartbeat. If the renewal is refused, the result has no value in its
     * {@code outcome} field, which tells the forwarding gateway to retry.
     */
    private CompletableFuture<HeartbeatOutcome> renew(ForwardedHeartbeat heartbeat) {
        NamespaceName namespace = new NamespaceName(heartbeat.getNamespace());
        return renewer.renewForwarded(namespace, NodeId.of(heartbeat.getNodeId()), heartbeat.getIncarnation())
                .thenApply(renewal -> renewal.map(ForwardedHeartbeatService::accepted)
                        .orElseGet(() -> HeartbeatOutcome.newBuilder().setOutcome(Outcome.OUTCOME_NOT_FOUND))
                        .setRevision(registry.find(namespace)
                                .map(NamespaceRegistry::state)
                                .map(state -> state.revision())
                                .orElse(0L)))
                .exceptionally(refused -> {
                    // Exit the process if the heap is exhausted, because this handler would otherwise hide the error.
                    OutOfMemory.exitOrRefuse(refused);
                    return HeartbeatOutcome.newBuilder();
                })
                .thenApply(outcome -> outcome.setNumber(heartbeat.getNumber()).build());
    }

    private static HeartbeatOutcome.Builder accepted(LeaseRenewer.Renewal renewal) {
        LeaseTiming timing = renewal.session().announcedTiming();
        return HeartbeatOutcome.newBuilder()
                .setOutcome(Outcome.OUTCOME_ACCEPTED)
                .setReceivedAt(renewal.at())
                .setHeartbeatIntervalMs(timing.intervalMillis())
                .setNodeTimeoutMs(timing.timeoutMillis());
    }
}
