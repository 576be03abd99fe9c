package io.rollcall.server.liveness;

import io.grpc.stub.StreamObserver;
import io.rollcall.peer.BrokenStream;
import io.rollcall.peer.HeartbeatBatch;
import io.rollcall.peer.HeartbeatOutcome;
import io.rollcall.peer.HeartbeatOutcome.Outcome;
import io.rollcall.peer.HeartbeatOutcomes;
import io.rollcall.peer.NamespaceSilences;
import io.rollcall.peer.PassedHeartbeat;
import io.rollcall.peer.PeerServiceGrpc.PeerServiceImplBase;
import io.rollcall.peer.SilencesReply;
import io.rollcall.peer.SilencesRequest;
import io.rollcall.server.failure.Replies;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the heartbeats that other gateways have received, where this one decides. Each batch is answered at once with what
 * is known; the outcome of a lease whose expiry is being committed follows. Thread-safe.
 */
public final class PassedHeartbeatsService extends PeerServiceImplBase {
    private static final Logger log = LoggerFactory.getLogger(PassedHeartbeatsService.class);

    /** Of one namespace: if all of them fall silent, a display need not name each. */
    private static final int MOST_SILENT = 1_000;

    private final Registry registry;
    private final Leases leases;
    private final Duration usual;
    private final Executor workers;

    /**
     * @param usual the silence of a node that is well: one that was silent for longer is named to others
     * @param workers look at all leases, which takes some milliseconds
     */
    public PassedHeartbeatsService(Registry registry, Leases leases, Duration usual, Executor workers) {
        this.registry = registry;
        this.leases = leases;
        this.usual = usual;
        this.workers = workers;
    }

    @Override
    public StreamObserver<HeartbeatBatch> heartbeats(StreamObserver<HeartbeatOutcomes> reply) {
        return new Batches(reply);
    }

    /** The stream of one gateway. gRPC calls back one at a time; late outcomes come from other threads. */
    private final class Batches implements StreamObserver<HeartbeatBatch> {
        private final StreamObserver<HeartbeatOutcomes> reply;
        private boolean isOver; // guarded by this, like what is sent

        Batches(StreamObserver<HeartbeatOutcomes> reply) {
            this.reply = reply;
        }

        @Override
        public void onNext(HeartbeatBatch batch) {
            HeartbeatOutcomes.Builder known = HeartbeatOutcomes.newBuilder();
            for (PassedHeartbeat heartbeat : batch.getHeartbeatsList()) {
                CompletableFuture<HeartbeatOutcome> outcome = record(heartbeat);
                if (outcome.isDone()) {
                    known.addOutcomes(outcome.join());
                } else {
                    var unused = outcome.thenAccept(late -> send(
                            HeartbeatOutcomes.newBuilder().addOutcomes(late).build()));
                }
            }
            batch.getBrokenStreamsList().forEach(this::broke);
            send(known.build());
        }

        private synchronized void send(HeartbeatOutcomes outcomes) {
            if (!isOver) {
                reply.onNext(outcomes);
            }
        }

        private void broke(BrokenStream stream) {
            NamespaceLeases running = leases.find(new NamespaceName(stream.getNamespace()));
            Lease lease = running == null ? null : running.find(NodeId.of(stream.getNodeId()), stream.getIncarnation());
            if (lease != null) {
                lease.streamBroke(stream.getHeardAt(), leases.now());
            }
        }

        @Override
        public synchronized void onCompleted() {
            isOver = true;
            reply.onCompleted();
        }

        /** The other gateway has gone. Its nodes are not suspected for that: they go on elsewhere. */
        @Override
        public synchronized void onError(Throwable cancelled) {
            isOver = true;
            log.debug("a gateway passes on no more heartbeats", cancelled);
        }
    }

    @Override
    public void silences(SilencesRequest request, StreamObserver<SilencesReply> reply) {
        Replies.send(reply, CompletableFuture.supplyAsync(this::silences, workers), silences -> silences);
    }

    private SilencesReply silences() {
        SilencesReply.Builder all = SilencesReply.newBuilder();
        for (NamespaceRegistry namespace : registry.all()) {
            if (leases.find(namespace.name()) != null) {
                all.addNamespaces(silences(namespace.name()));
            }
        }
        return all.build();
    }

    private NamespaceSilences silences(NamespaceName namespace) {
        NamespaceSilences.Builder silent = NamespaceSilences.newBuilder().setNamespace(namespace.value());
        long now = leases.now();
        for (Lease lease : leases.all(namespace)) {
            long silence = lease.silence(now);
            if (!lease.hasEnded() && silence > usual.toNanos() && silent.getNodeIdsCount() < MOST_SILENT) {
                silent.addNodeIds(lease.session().node().value())
                        .addSeconds((int) Duration.ofNanos(silence).toSeconds());
            }
        }
        return silent.build();
    }

    private CompletableFuture<HeartbeatOutcome> record(PassedHeartbeat heartbeat) {
        NamespaceName namespace = new NamespaceName(heartbeat.getNamespace());
        HeartbeatOutcome.Builder outcome = HeartbeatOutcome.newBuilder().setNumber(heartbeat.getNumber());
        NamespaceLeases running = leases.find(namespace);
        if (running == null) {
            return CompletableFuture.completedFuture(outcome.build());
        }
        long now = leases.now();
        Lease lease = running.find(NodeId.of(heartbeat.getNodeId()), heartbeat.getIncarnation());
        return running.outcome(lease, now)
                .thenApply(counts -> outcome.setOutcome(counts ? Outcome.OUTCOME_COUNTS : Outcome.OUTCOME_NOT_FOUND)
                        .setHeardAt(now)
                        .setRevision(registry.find(namespace)
                                .map(NamespaceRegistry::state)
                                .map(state -> state.revision())
                                .orElse(0L))
                        .build())
                .exceptionally(refused ->
                        outcome.clear().setNumber(heartbeat.getNumber()).build());
    }
}
