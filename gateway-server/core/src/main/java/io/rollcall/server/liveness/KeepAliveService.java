package io.rollcall.server.liveness;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.failure.Patience;
import io.rollcall.server.identity.Caller;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One stream of heartbeats. Each is answered as Heartbeat would; {@code not_found} is the last answer. If the stream
 * ends for any other reason, the lease records that, and the sweep suspects the node unless it is heard from again.
 *
 * <p>The next heartbeat is read only after the previous answer has been sent, so a client that does not read costs one
 * message.
 *
 * <p>Threads: gRPC calls back one at a time for one stream. The answer to a heartbeat that had to wait for its lease's
 * verdict comes from another thread. No heartbeat is read meanwhile, so only the callbacks for the stream's end and
 * readiness can run concurrently: those take the lock.
 */
final class KeepAliveService implements StreamObserver<HeartbeatRequest> {
    private final Caller caller;
    private final Leases leases;
    private final DistantLeases distant;
    private final Patience patience;
    private final HeartbeatMessages messages;
    private final ServerCallStreamObserver<HeartbeatResponse> reply;
    private final Executor late;
    /** That of the last acknowledged heartbeat; null: none, or the end has been recorded. */
    private @Nullable HeardSession kept;

    private long keptAt;
    private boolean isAnswerWaiting;
    /** Whether a heartbeat waits for its answer. Guarded by this where threads may race, like the fields below. */
    private boolean isVerdictDue;

    private boolean isHalfClosed;
    private volatile boolean isOver;

    private KeepAliveService(
            Caller caller,
            Leases leases,
            DistantLeases distant,
            Patience patience,
            HeartbeatMessages messages,
            ServerCallStreamObserver<HeartbeatResponse> reply,
            Executor late) {
        this.caller = caller;
        this.leases = leases;
        this.distant = distant;
        this.patience = patience;
        this.messages = messages;
        this.reply = reply;
        this.late = late;
    }

    /** @param late answers heartbeats that had to wait */
    static KeepAliveService open(
            Caller caller,
            Leases leases,
            DistantLeases distant,
            Patience patience,
            HeartbeatMessages messages,
            ServerCallStreamObserver<HeartbeatResponse> reply,
            Executor late) {
        KeepAliveService stream = new KeepAliveService(caller, leases, distant, patience, messages, reply, late);
        reply.disableAutoRequest();
        reply.setOnReadyHandler(stream::answerLeft);
        reply.setOnCancelHandler(stream::broke);
        reply.setOnCloseHandler(stream::broke);
        reply.request(1);
        return stream;
    }

    @Override
    public void onNext(HeartbeatRequest request) {
        NodeId id = NodeId.of(request.getNodeId());
        NamespaceLeases running = leases.find(caller.namespace());
        if (running != null) {
            Lease lease = running.find(id, request.getIncarnation());
            long now = leases.now();
            if (lease != null && running.counts(lease, now)) {
                acknowledge(lease, now);
                return;
            }
        }
        isVerdictDue = true;
        CompletableFuture<Optional<Heard>> outcome = patience.ask(() -> heard(id, request.getIncarnation()));
        // A refusal may come on a thread that holds another stream's lock.
        Executor refusing = outcome.isDone() ? Runnable::run : late;
        var unused = outcome.whenComplete((heard, failure) -> {
            if (failure != null) {
                refusing.execute(() -> refuse(failure.getCause() == null ? failure : failure.getCause()));
            } else {
                answerLate(heard.orElse(null), id, request.getIncarnation());
            }
        });
    }

    /** @param at when the heartbeat was recorded, on the clock of the beats */
    private record Heard(HeardSession session, long at) {}

    /** Asks whoever decides now: that may change while a heartbeat waits. */
    private CompletableFuture<Optional<Heard>> heard(NodeId id, long incarnationNumber) {
        if (isOver) {
            // Its credentials may have been withdrawn while it waited (I2).
            return CompletableFuture.completedFuture(Optional.empty());
        }
        long now = leases.now();
        NamespaceLeases running = leases.find(caller.namespace());
        if (running == null) {
            return distant.beat(caller.namespace(), id, incarnationNumber)
                    .thenApply(session -> session.map(it -> new Heard(it, now)));
        }
        Optional<Lease> lease = Optional.ofNullable(running.find(id, incarnationNumber));
        CompletableFuture<Boolean> verdict = running.outcome(lease.orElse(null), now);
        return verdict.thenApplyAsync(
                counts -> lease.filter(it -> counts).map(it -> new Heard(it, now)),
                verdict.isDone() ? Runnable::run : late); // not on the registry's writer
    }

    private void acknowledge(Lease lease, long now) {
        kept = lease;
        keptAt = now;
        reply.onNext(messages.acknowledged(caller.namespace()));
        isAnswerWaiting = !reply.isReady();
        if (!isAnswerWaiting) {
            reply.request(1);
        }
    }

    private void end(NodeId id, long incarnationNumber) {
        isOver = true;
        reply.onNext(messages.notFound(caller.namespace(), id, incarnationNumber));
        reply.onCompleted();
    }

    /** If the stream has ended meanwhile, a heartbeat that counts was this stream's last. */
    private synchronized void answerLate(@Nullable Heard heard, NodeId id, long incarnationNumber) {
        isVerdictDue = false;
        if (heard != null) {
            kept = heard.session();
            keptAt = heard.at();
        }
        if (isOver) {
            broke();
            return;
        }
        try {
            if (heard == null) {
                end(id, incarnationNumber);
                return;
            }
            reply.onNext(messages.acknowledged(caller.namespace()));
            if (isHalfClosed) {
                onCompleted();
                return;
            }
            isAnswerWaiting = true; // first: the ready callback comes from another thread
            if (reply.isReady()) {
                answerLeft();
            }
        } catch (RuntimeException e) {
            refuse(e); // nothing else would inform the client
        }
    }

    private synchronized void refuse(Throwable why) {
        if (!isOver) {
            isOver = true;
            reply.onError(why);
        }
    }

    private synchronized void answerLeft() {
        if (isAnswerWaiting) {
            isAnswerWaiting = false;
            reply.request(1);
        }
    }

    /** The client half-closed without removing the node. */
    @Override
    public synchronized void onCompleted() {
        isHalfClosed = true;
        if (!isVerdictDue) {
            boolean wasOver = isOver;
            broke();
            if (!wasOver) {
                reply.onCompleted();
            }
        }
    }

    @Override
    public void onError(Throwable cancelled) {
        broke();
    }

    private synchronized void broke() {
        isOver = true;
        HeardSession session = kept;
        kept = null;
        if (session != null) {
            session.streamBroke(keptAt, leases.now());
        }
    }
}
