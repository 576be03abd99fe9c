package io.rollcall.xds;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.rollcall.server.access.admission.CallMemory;
import io.rollcall.server.access.admission.ReadCost;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.api.registry.EncodedReply;
import io.rollcall.server.api.xds.XdsContext;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.registry.watch.Watcher;
import io.rollcall.server.store.audit.Nack;
import io.rollcall.xds.AdsSession.Response;
import java.time.Clock;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream of the xDS Aggregated Discovery Service (ADS). The next request is read only after the previous
 * one has been processed, and the next response is built only after the previous one has been flushed. A client that
 * stops reading therefore holds at most one buffered response.
 *
 * <p>The Netty event loop only validates each request and stores it. All other work runs on the thread pool that serves
 * {@link Watcher}s, on one thread at a time.
 */
final class AdsStream extends Watcher implements StreamObserver<DiscoveryRequest> {
    /**
     * The number of requests that each stream may send without being charged against the namespace's read rate limit.
     * These requests are free because opening the stream already counts as one read, and a client needs several
     * requests to subscribe to a service's four resource types.
     *
     * <p>Each further request counts as one read, except for an ACK or NACK that does not change the subscription. A
     * large response counts as additional reads.
     */
    private static final int FREE_REQUESTS = 8;

    private final XdsNamespace namespace;
    private final ServerCallStreamObserver<EncodedReply> reply;
    private final Clock clock;
    private final CallIdentity client = CurrentCall.identity();
    private final AdsSession session =
            new AdsSession(CurrentCall.caller().toString().hashCode());
    private final ReadCost cost = ReadCost.current();
    private final CallMemory memory = CallMemory.current();

    private int freeRequests = FREE_REQUESTS;
    /**
     * Whether the responses that are about to be sent were caused by a client request. False if the gateway is pushing
     * an update because the namespace's nodes changed. Only responses to requests count against the read rate limit.
     */
    private boolean isRequested;
    /** The memory in bytes that this stream's {@link AdsSession} uses. */
    private volatile long sessionBytes;

    private volatile @Nullable AdsRequest pendingRequest;
    private volatile boolean isHalfClosed;

    private AdsStream(XdsContext context, XdsNamespace namespace, ServerCallStreamObserver<EncodedReply> reply) {
        super(context.feed(), CurrentCall.caller().namespace());
        this.namespace = namespace;
        this.reply = reply;
        this.clock = context.clock();
    }

    /**
     * Opens a stream for the current gRPC call.
     *
     * @throws RefusedException if this gateway has acknowledged a write that it has not yet published to watchers, so
     *     that the stream could start without that write; or if {@link Watcher#start} refuses the stream
     */
    static AdsStream open(XdsContext context, XdsNamespace namespace, StreamObserver<EncodedReply> responseObserver) {
        ServerCallStreamObserver<EncodedReply> reply = (ServerCallStreamObserver<EncodedReply>) responseObserver;
        context.requireAnsweredWrites().accept(CurrentCall.caller().namespace());
        AdsStream stream = new AdsStream(context, namespace, reply);
        reply.disableAutoRequest();
        reply.setOnReadyHandler(stream::wake);
        reply.setOnCancelHandler(stream::onClosed);
        reply.setOnCloseHandler(stream::onClosed); // Also runs if credentials expire or are revoked.
        stream.start();
        namespace.opened(stream);
        reply.request(1);
        return stream;
    }

    private void onClosed() {
        stop();
        namespace.closed(this);
    }

    /**
     * @throws RefusedException if the request is invalid, or if keeping it in memory would exceed the namespace's
     *     memory quota for open calls
     */
    @Override
    public void onNext(DiscoveryRequest message) {
        AdsRequest next = AdsRequest.of(message);
        // The request may wait a long time for a pool thread, so count it against the memory quota now.
        memory.setRetainedBytes(sessionBytes + next.retainedBytes());
        pendingRequest = next;
        wake();
    }

    @Override
    public void onError(Throwable cause) {
        onClosed();
    }

    /**
     * Records that the client will send no more requests (a half-close). Pending responses are still sent before the
     * stream completes, because command-line tools half-close immediately after sending their request.
     */
    @Override
    public void onCompleted() {
        isHalfClosed = true;
        wake();
    }

    @Override
    protected boolean sendNext() {
        try {
            return processNext();
        } finally {
            if (isStopped()) {
                // The client may have disconnected while its response was being built. The stream's cleanup then ran
                // before the response's bytes were reserved in the response budget, so run it again to release them.
                namespace.closed(this);
            }
        }
    }

    /** Processes the pending request or sends the next response. Returns whether there may be more work. */
    private boolean processNext() {
        // Read isHalfClosed before pendingRequest. In the opposite order, a final request and the half-close could both
        // arrive between the two reads, and the stream would complete without answering that request.
        boolean wasHalfClosed = isHalfClosed;
        AdsRequest next = pendingRequest;
        if (next != null) {
            pendingRequest = null;
            handleRequest(next);
            reply.request(1);
            return true;
        }
        if (!reply.isReady() || !namespace.budget().tryAdmit(this)) {
            return false;
        }
        Optional<Response> response = session.next(namespace.resources().get(state(), namespace::wakeStreams));
        if (response.isPresent()) {
            updateRetainedBytes();
            namespace.budget().reserve(this, response.get().size());
            if (isRequested) {
                cost.chargeBytes(response.get().size());
            }
            reply.onNext(response.get().encoded());
            return true;
        }
        isRequested = false;
        if (wasHalfClosed) {
            stop();
            reply.onCompleted();
        }
        return false;
    }

    private void handleRequest(AdsRequest received) {
        ResourceType type = received.type().orElse(null);
        if (type == null) {
            // Send no response for a resource type that the gateway does not serve. The xDS protocol allows that, and
            // the client reports the resources as missing after its own timeout (see "Knowing When a Requested Resource
            // Does Not Exist").
            chargeRequest();
            return;
        }
        boolean isAckOrNack = received.hasNonce() && session.acknowledge(type);
        boolean changed = session.subscribe(type, received.names());
        if (!isAckOrNack || changed) {
            isRequested = true;
            chargeRequest();
        }
        if (isAckOrNack) {
            received.errorDetail()
                    .ifPresent(reason -> namespace.rejected(new Nack(clock.instant(), client, type.label(), reason)));
        }
        updateRetainedBytes();
    }

    private void updateRetainedBytes() {
        sessionBytes = session.retainedBytes();
        memory.setRetainedBytes(sessionBytes);
    }

    private void chargeRequest() {
        if (freeRequests > 0) {
            freeRequests--;
        } else {
            cost.chargeRequest();
        }
    }

    @Override
    protected void refuse(RefusedException reason) {
        reply.onError(reason);
    }
}
