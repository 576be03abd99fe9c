package io.rollcall.server.cluster;

import io.grpc.Context;
import io.grpc.SynchronizationContext;
import io.grpc.stub.StreamObserver;
import io.rollcall.peer.BrokenStream;
import io.rollcall.peer.HeartbeatBatch;
import io.rollcall.peer.HeartbeatOutcome;
import io.rollcall.peer.HeartbeatOutcomes;
import io.rollcall.peer.PassedHeartbeat;
import io.rollcall.peer.PeerServiceGrpc.PeerServiceStub;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.watchdog.OutOfMemory;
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
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes heartbeats on to another gateway. What comes until a message is answered goes together in the next one, so the cost of
 * each falls as there are more.
 *
 * <p>Thread-safe. It has no thread of its own: the thread that finds something to send sends it.
 */
final class PassedHeartbeats implements StreamObserver<HeartbeatOutcomes>, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PassedHeartbeats.class);
    private static final int MOST_TOGETHER = 1_000;

    /** After which the other gateway stands still, and its successor is asked. */
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(2);

    private final PeerServiceStub peer;
    private final LongSupplier nanos;
    private final Runnable broke;
    private final Queue<Asked> waiting = new ConcurrentLinkedQueue<>();
    private final Queue<BrokenStream> broken = new ConcurrentLinkedQueue<>();
    private final Map<Long, CompletableFuture<HeartbeatOutcome>> unanswered = new ConcurrentHashMap<>();
    private final AtomicBoolean isSendingDue = new AtomicBoolean();
    /** Runs one task at a time, on the threads that hand them in. */
    private final Executor sender = new SynchronizationContext((thread, defect) -> fail(defect));

    private volatile boolean isOver;
    private volatile boolean wasEverAnswered;
    /** When a message was sent that nothing has answered yet; 0: none. What comes meanwhile waits for the answer. */
    private volatile long askedAt;

    /** Of the sender's tasks, like the next. */
    private @Nullable StreamObserver<HeartbeatBatch> stream;

    private long number;

    private record Asked(PassedHeartbeat.Builder heartbeat, CompletableFuture<HeartbeatOutcome> outcome) {}

    /** @param broke is told if the other gateway ends the stream */
    PassedHeartbeats(PeerServiceStub peer, LongSupplier nanos, Runnable broke) {
        this.peer = peer;
        this.nanos = nanos;
        this.broke = broke;
    }

    /** Whether nothing more can be asked on it. */
    boolean isOver() {
        return isOver;
    }

    /** @return fails with a {@link io.rollcall.server.failure.RefusedException} if the connection ends before */
    CompletableFuture<HeartbeatOutcome> ask(NamespaceName namespace, NodeId node, long incarnationNumber) {
        CompletableFuture<HeartbeatOutcome> outcome = new CompletableFuture<>();
        waiting.add(new Asked(
                PassedHeartbeat.newBuilder()
                        .setNamespace(namespace.value())
                        .setNodeId(node.value())
                        .setIncarnation(incarnationNumber),
                outcome));
        sendSoon();
        if (isOver) {
            refuseAll();
        }
        return outcome;
    }

    /** Tells that a stream ended on which a heartbeat counted; with the next heartbeat or ping. */
    void broke(NamespaceName namespace, NodeId node, long incarnationNumber, long heardAt) {
        broken.add(BrokenStream.newBuilder()
                .setNamespace(namespace.value())
                .setNodeId(node.value())
                .setIncarnation(incarnationNumber)
                .setHeardAt(heardAt)
                .build());
    }

    private void sendSoon() {
        if (!isOver && askedAt == 0 && isSendingDue.compareAndSet(false, true)) {
            sender.execute(Context.ROOT.wrap(this::send)); // the stream must outlive the call of a node
        }
    }

    private void send() {
        isSendingDue.set(false); // first: what comes from now on needs another turn
        if (isOver) {
            refuseAll();
            return;
        }
        HeartbeatBatch.Builder batch = HeartbeatBatch.newBuilder();
        for (Asked next = waiting.poll(); next != null; next = waiting.poll()) {
            unanswered.put(++number, next.outcome());
            batch.addHeartbeats(next.heartbeat().setNumber(number));
            if (batch.getHeartbeatsCount() == MOST_TOGETHER) {
                break;
            }
        }
        for (BrokenStream next = broken.poll(); next != null; next = broken.poll()) {
            batch.addBrokenStreams(next);
        }
        askedAt = nanos.getAsLong() | 1;
        open().onNext(batch.build());
        if (isOver) {
            refuseAll(); // it ended meanwhile
        }
    }

    private void fail(Throwable defect) {
        OutOfMemory.endProcessIf(defect);
        log.error("heartbeats could not be passed on; another connection follows", defect);
        close();
    }

    private StreamObserver<HeartbeatBatch> open() {
        StreamObserver<HeartbeatBatch> present = stream;
        if (present == null) {
            present = peer.withWaitForReady().heartbeats(this);
            stream = present;
        }
        return present;
    }

    @Override
    public void onNext(HeartbeatOutcomes outcomes) {
        wasEverAnswered = true;
        askedAt = 0;
        if (!waiting.isEmpty() || !broken.isEmpty()) {
            sendSoon();
        }
        for (HeartbeatOutcome outcome : outcomes.getOutcomesList()) {
            CompletableFuture<HeartbeatOutcome> asked = unanswered.remove(outcome.getNumber());
            if (asked != null) {
                asked.complete(outcome);
            }
        }
    }

    /** Asks for a sign of life: an empty message is answered at once, too. */
    void ping() {
        sendSoon();
    }

    boolean wasEverAnswered() {
        return wasEverAnswered;
    }

    /** Returns whether the other gateway has answered lately, if anything was asked. */
    boolean isAnswered() {
        long since = askedAt;
        return since == 0 || nanos.getAsLong() - since < LONGEST_SILENCE.toNanos();
    }

    @Override
    public void onError(Throwable failure) {
        log.debug("another gateway takes no more heartbeats", failure);
        onCompleted();
    }

    @Override
    public void onCompleted() {
        boolean isNews = !isOver;
        close();
        if (isNews) {
            broke.run();
        }
    }

    @Override
    public void close() {
        isOver = true;
        refuseAll();
    }

    /** Heartbeats can be asked again: one that was heard twice counts once. */
    private void refuseAll() {
        for (Asked next = waiting.poll(); next != null; next = waiting.poll()) {
            next.outcome().completeExceptionally(NamespaceRegistry.decidedElsewhere());
        }
        for (Long sent : List.copyOf(unanswered.keySet())) { // one by one: another thread may add one meanwhile
            Optional.ofNullable(unanswered.remove(sent))
                    .ifPresent(asked -> asked.completeExceptionally(NamespaceRegistry.decidedElsewhere()));
        }
    }
}
