package io.rollcall.server.cluster.peer;

import com.github.benmanes.caffeine.cache.Ticker;
import io.grpc.Context;
import io.grpc.SynchronizationContext;
import io.grpc.stub.StreamObserver;
import io.rollcall.peer.BrokenStream;
import io.rollcall.peer.ForwardedHeartbeat;
import io.rollcall.peer.HeartbeatBatch;
import io.rollcall.peer.HeartbeatOutcome;
import io.rollcall.peer.HeartbeatOutcomes;
import io.rollcall.peer.PeerServiceGrpc.PeerServiceStub;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.threads.OutOfMemory;
import io.rollcall.server.registry.NamespaceRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Forwards heartbeats to another gateway. Heartbeats that arrive while a batch is in flight are sent together in the
 * next batch, so the cost per heartbeat falls as load rises.
 *
 * <p>Thread-safe. This class has no thread of its own; batches are sent on the threads that call its methods.
 */
public final class HeartbeatForwarder implements StreamObserver<HeartbeatOutcomes>, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(HeartbeatForwarder.class);
    private static final int MAX_BATCH_SIZE = 1_000;

    /** A peer gateway that does not reply within this time is considered hung, and the connection to it is closed. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

    private final PeerServiceStub peer;
    private final Ticker ticker;
    private final Runnable onDisconnect;
    private final Queue<PendingHeartbeat> waiting = new ConcurrentLinkedQueue<>();
    private final Queue<BrokenStream> brokenStreams = new ConcurrentLinkedQueue<>();
    private final Map<Long, CompletableFuture<HeartbeatOutcome>> inFlight = new ConcurrentHashMap<>();
    private final AtomicBoolean isSendScheduled = new AtomicBoolean();
    /** Runs tasks serially, on the threads that submit them. */
    private final Executor sender = new SynchronizationContext((_, error) -> fail(error));

    private volatile boolean isClosed;
    private volatile boolean hasEverReplied;
    private volatile boolean hasHandshakeBacklog;
    /**
     * The time in nanoseconds at which the in-flight batch was sent, or 0 if no batch is in flight. New heartbeats are
     * queued until the reply to that batch arrives.
     */
    private volatile long sentAt;

    /**
     * The stream to the peer, or null before the first batch. This field and the sequence number below are accessed
     * only by tasks that run on {@code sender}.
     */
    private @Nullable StreamObserver<HeartbeatBatch> stream;

    private long lastSequenceNumber;

    private record PendingHeartbeat(
            ForwardedHeartbeat.Builder heartbeat, CompletableFuture<HeartbeatOutcome> outcome) {}

    /**
     * Creates a forwarder for one peer gateway.
     *
     * @param onDisconnect called when the peer closes the heartbeat stream, but only if the peer has sent at least one
     *     reply on that stream. If the peer has never replied, its address may simply be wrong, so the failure does not
     *     suggest that the peer has exited.
     */
    HeartbeatForwarder(PeerServiceStub peer, Ticker ticker, Runnable onDisconnect) {
        this.peer = peer;
        this.ticker = ticker;
        this.onDisconnect = onDisconnect;
    }

    /** Returns whether this forwarder is closed and accepts no more heartbeats. */
    boolean isClosed() {
        return isClosed;
    }

    /**
     * Queues a node's heartbeat for the next batch.
     *
     * @return a future with the peer's outcome for the heartbeat. The future fails with a
     *     {@link io.rollcall.server.base.error.RefusedException} if the connection closes before the peer replies.
     */
    public CompletableFuture<HeartbeatOutcome> forward(NamespaceName namespace, NodeId node, long incarnationNumber) {
        CompletableFuture<HeartbeatOutcome> outcome = new CompletableFuture<>();
        waiting.add(new PendingHeartbeat(
                ForwardedHeartbeat.newBuilder()
                        .setNamespace(namespace.value())
                        .setNodeId(node.value())
                        .setIncarnation(incarnationNumber),
                outcome));
        scheduleSend();
        if (isClosed) {
            refuseAll();
        }
        return outcome;
    }

    /**
     * Queues a report that the heartbeat stream between a node and this gateway has broken. The report is sent to the
     * peer with the next batch.
     */
    public void reportBrokenStream(
            NamespaceName namespace, NodeId node, long incarnationNumber, long receivedAt, boolean followsPause) {
        brokenStreams.add(BrokenStream.newBuilder()
                .setNamespace(namespace.value())
                .setNodeId(node.value())
                .setIncarnation(incarnationNumber)
                .setReceivedAt(receivedAt)
                .setFollowsPause(followsPause)
                .build());
    }

    private void scheduleSend() {
        if (!isClosed && sentAt == 0 && isSendScheduled.compareAndSet(false, true)) {
            // Send the batch in the root gRPC context. The current context belongs to the call of the node whose
            // heartbeat triggered the send. If the stream to the peer were opened in that context, canceling that one
            // call would also cancel the stream, which all nodes share.
            sender.execute(Context.ROOT.wrap(this::send));
        }
    }

    private void send() {
        // Clear the flag before draining the queue, so that a heartbeat added meanwhile schedules another send.
        isSendScheduled.set(false);
        if (isClosed) {
            refuseAll();
            return;
        }
        HeartbeatBatch.Builder batch = HeartbeatBatch.newBuilder();
        for (PendingHeartbeat next = waiting.poll(); next != null; next = waiting.poll()) {
            inFlight.put(++lastSequenceNumber, next.outcome());
            batch.addHeartbeats(next.heartbeat().setNumber(lastSequenceNumber));
            if (batch.getHeartbeatsCount() == MAX_BATCH_SIZE) {
                break;
            }
        }
        for (BrokenStream next = brokenStreams.poll(); next != null; next = brokenStreams.poll()) {
            batch.addBrokenStreams(next);
        }
        sentAt = ticker.read() | 1;
        if (stream == null) {
            stream = peer.withWaitForReady().heartbeats(this);
        }
        stream.onNext(batch.build());
        if (isClosed) {
            refuseAll(); // close() ran concurrently and may have missed this batch
        }
    }

    private void fail(Throwable error) {
        OutOfMemory.exitIfOutOfMemory(error);
        log.error("failed to forward heartbeats; reconnecting to the peer", error);
        close();
    }

    @Override
    public void onNext(HeartbeatOutcomes outcomes) {
        hasEverReplied = true;
        hasHandshakeBacklog = outcomes.getHasHandshakeBacklog();
        sentAt = 0;
        if (!waiting.isEmpty() || !brokenStreams.isEmpty()) {
            scheduleSend();
        }
        for (HeartbeatOutcome outcome : outcomes.getOutcomesList()) {
            CompletableFuture<HeartbeatOutcome> pending = inFlight.remove(outcome.getNumber());
            if (pending != null) {
                pending.complete(outcome);
            }
        }
    }

    /** Checks that the peer is alive by sending a batch. The peer replies immediately even if the batch is empty. */
    void ping() {
        scheduleSend();
    }

    /** Returns whether the peer's latest reply has reported a backlog of TLS handshakes on its node port. */
    public boolean hasHandshakeBacklog() {
        return hasHandshakeBacklog;
    }

    boolean hasEverReplied() {
        return hasEverReplied;
    }

    /** Returns false if the in-flight batch has gone without a reply for longer than the reply timeout. */
    boolean isResponsive() {
        long since = sentAt;
        return since == 0 || ticker.read() - since < REPLY_TIMEOUT.toNanos();
    }

    @Override
    public void onError(Throwable failure) {
        log.debug("the heartbeat stream to a peer gateway failed", failure);
        onCompleted();
    }

    @Override
    public void onCompleted() {
        boolean wasOpen = !isClosed;
        close();
        if (wasOpen && hasEverReplied) {
            onDisconnect.run();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        refuseAll();
    }

    /**
     * Fails all pending heartbeats with {@code NOT_OWNER}. Retrying them is safe, because heartbeats are idempotent.
     */
    private void refuseAll() {
        for (PendingHeartbeat next = waiting.poll(); next != null; next = waiting.poll()) {
            next.outcome().completeExceptionally(NamespaceRegistry.notOwner());
        }
        // Remove the entries one by one, because clear() could drop an entry that another thread has just added.
        for (Long sent : List.copyOf(inFlight.keySet())) {
            Optional.ofNullable(inFlight.remove(sent))
                    .ifPresent(pending -> pending.completeExceptionally(NamespaceRegistry.notOwner()));
        }
    }
}
