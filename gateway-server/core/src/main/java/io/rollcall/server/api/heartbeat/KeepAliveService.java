package io.rollcall.server.api.heartbeat;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.auth.LastHeartbeat;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.liveness.LeaseRenewer.Renewal;
import io.rollcall.server.registry.liveness.LeaseSweeper;
import io.rollcall.server.registry.liveness.RenewableSession;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Handles one KeepAlive stream. Each heartbeat gets the same reply as a unary Heartbeat call, and a {@code not_found}
 * reply completes the stream. If the stream closes for any other reason, the node's lease records that the stream is
 * broken. The {@link LeaseSweeper} then marks the node as suspected, unless another heartbeat arrives within a grace
 * period.
 *
 * <p>The next heartbeat is requested only after the previous reply has been sent, so a client that stops reading holds
 * little memory.
 *
 * <p>gRPC runs the callbacks of a stream one at a time. However, if a heartbeat's outcome is not known immediately, its
 * reply is deferred and sent from another thread. No further heartbeat is read in the meantime, so only the close and
 * readiness callbacks can run concurrently with that thread. These callbacks are therefore synchronized.
 */
final class KeepAliveService implements StreamObserver<HeartbeatRequest> {
    private final Caller caller;
    private final LastHeartbeat lastHeartbeat;
    private final HeartbeatService service;
    private final ServerCallStreamObserver<HeartbeatResponse> reply;
    /**
     * The node session that was renewed by the last acknowledged heartbeat. Null before the first acknowledgment. Reset
     * to null once the session has been notified that the stream closed.
     */
    private @Nullable RenewableSession lastSession;

    private long lastRenewedAt;
    private boolean isReplyQueued;
    /**
     * Whether a heartbeat is still waiting for the result of its lease renewal, for example because it was forwarded to
     * the namespace's owner. Another thread will then send the reply. During that time, this field and the following
     * fields are guarded by {@code this}.
     */
    private boolean isOutcomePending;

    private boolean isHalfClosed;
    private volatile boolean isClosed;

    KeepAliveService(
            Caller caller,
            LastHeartbeat lastHeartbeat,
            HeartbeatService service,
            ServerCallStreamObserver<HeartbeatResponse> reply) {
        this.caller = caller;
        this.lastHeartbeat = lastHeartbeat;
        this.service = service;
        this.reply = reply;
    }

    /** Installs the callbacks of the stream, requests the first heartbeat, and returns this observer. */
    KeepAliveService start() {
        reply.disableAutoRequest();
        reply.setOnReadyHandler(this::onReplySent);
        reply.setOnCancelHandler(this::onStreamClosed);
        reply.setOnCloseHandler(this::onStreamClosed);
        reply.request(1);
        return this;
    }

    @Override
    public void onNext(HeartbeatRequest request) {
        NodeId id = HeartbeatMessages.nodeId(request, caller);
        long now = service.renewer().now();
        RenewableSession session = service.renewer().tryRenew(caller.namespace(), id, request.getIncarnation(), now);
        if (session != null) {
            acknowledge(request, session, now);
            return;
        }
        isOutcomePending = true;
        CompletableFuture<Optional<Renewal>> outcome =
                service.retry().execute(() -> renewIfOpen(id, request.getIncarnation()));
        // If the renewal has not finished yet, the thread that later fails it runs the callback below. That thread may
        // be serving a different stream and hold its lock: once the connection to the namespace's owner has closed, any
        // thread that forwards a heartbeat fails all pending ones. Sending the error takes this stream's lock, so use
        // an executor to keep that thread from holding both locks.
        Executor refusalExecutor = outcome.isDone() ? Runnable::run : service.deferredExecutor();
        outcome.whenComplete((renewal, failure) -> {
            if (failure != null) {
                refusalExecutor.execute(() -> refuse(failure.getCause() == null ? failure : failure.getCause()));
            } else {
                sendDeferredReply(renewal.orElse(null), id, request);
            }
        });
    }

    /**
     * Makes one attempt to renew the lease, unless the stream has closed. While this heartbeat was waiting to be
     * retried, the gateway may have closed the stream because the caller's credentials were revoked. The heartbeat must
     * then not renew the lease (I2).
     */
    private CompletableFuture<Optional<Renewal>> renewIfOpen(NodeId id, long incarnationNumber) {
        return isClosed
                ? CompletableFuture.completedFuture(Optional.empty())
                : service.renewer().renew(caller.namespace(), id, incarnationNumber);
    }

    private void acknowledge(HeartbeatRequest request, RenewableSession session, long now) {
        lastSession = session;
        lastRenewedAt = now;
        sendAcknowledgment(request, session, now);
        isReplyQueued = !reply.isReady();
        if (!isReplyQueued) {
            reply.request(1);
        }
    }

    private void sendAcknowledgment(HeartbeatRequest request, RenewableSession session, long renewedAt) {
        reply.onNext(service.messages().acknowledged(caller, request, session));
        lastHeartbeat.record(renewedAt);
    }

    private void completeNotFound(NodeId id, long incarnationNumber) {
        isClosed = true;
        reply.onNext(service.messages().notFound(caller.namespace(), id, incarnationNumber));
        reply.onCompleted();
    }

    /**
     * Replies to a heartbeat that had to wait for the result of its lease renewal. If the stream has closed in the
     * meantime, sends nothing and records in the node's lease that the stream is broken.
     */
    private synchronized void sendDeferredReply(@Nullable Renewal renewal, NodeId id, HeartbeatRequest request) {
        isOutcomePending = false;
        if (renewal != null) {
            lastSession = renewal.session();
            lastRenewedAt = renewal.at();
        }
        if (isClosed) {
            onStreamClosed();
            return;
        }
        try {
            if (renewal == null) {
                completeNotFound(id, request.getIncarnation());
                return;
            }
            sendAcknowledgment(request, renewal.session(), renewal.at());
            if (isHalfClosed) {
                onCompleted();
                return;
            }
            isReplyQueued = true; // set before checking isReady(), because onReplySent() may run concurrently
            if (reply.isReady()) {
                onReplySent();
            }
        } catch (RuntimeException e) {
            refuse(e); // fail the stream, because the executor would not report the exception to the client
        }
    }

    private synchronized void refuse(Throwable cause) {
        if (!isClosed) {
            isClosed = true;
            reply.onError(cause);
        }
    }

    private synchronized void onReplySent() {
        if (isReplyQueued) {
            isReplyQueued = false;
            reply.request(1);
        }
    }

    /** Called when the client half-closes the stream. Completes the stream once any deferred reply has been sent. */
    @Override
    public synchronized void onCompleted() {
        isHalfClosed = true;
        if (!isOutcomePending) {
            boolean wasClosed = isClosed;
            onStreamClosed();
            if (!wasClosed) {
                reply.onCompleted();
            }
        }
    }

    @Override
    public void onError(Throwable cause) {
        onStreamClosed();
    }

    private synchronized void onStreamClosed() {
        isClosed = true;
        RenewableSession session = lastSession;
        lastSession = null;
        // A gateway that has fallen behind the other gateways closes its streams (R2). The node is then healthy, and
        // only needs time to move to another gateway. Do not record such a stream as broken, or the node would soon be
        // marked as suspected.
        if (session != null && !service.freshness().isBehind()) {
            service.renewer().recordBrokenStream(session, lastRenewedAt);
        }
    }
}
