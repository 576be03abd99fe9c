package io.rollcall.mesh;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.rollcall.mesh.AdsSession.Response;
import io.rollcall.server.admission.CallMemory;
import io.rollcall.server.admission.ReadCost;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.grpc.CurrentCall;
import io.rollcall.server.mesh.MeshContext;
import io.rollcall.server.mesh.Nack;
import io.rollcall.server.registry.grpc.EncodedReply;
import io.rollcall.server.watch.Watcher;
import java.time.Clock;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One client's stream. The next request is read when the one before has been taken in, and the next response is made
 * when the one before has left, so a client that does not read costs one message.
 *
 * <p>Threads: the event loop hands over requests; all else runs on one thread of the watchers' pool at a time.
 */
final class AdsStream extends Watcher implements StreamObserver<DiscoveryRequest> {
    /**
     * The requests that the read which opened the stream pays for: a client asks for the four types of a service one
     * after the other. Answers to responses cost nothing, any other request a read, or more if what it asks for is large.
     */
    private static final int FREE_REQUESTS = 8;

    private final MeshNamespace namespace;
    private final ServerCallStreamObserver<EncodedReply> reply;
    private final Clock clock;
    private final CallIdentity client = CurrentCall.identity();
    private final AdsSession session =
            new AdsSession(CurrentCall.caller().toString().hashCode());
    private final ReadCost cost = ReadCost.current();
    private final CallMemory memory = CallMemory.current();

    private int free = FREE_REQUESTS;
    /** Whether the next responses are what the client has just asked for, and not what has changed. */
    private boolean isAsked;
    /** What the session takes in memory. */
    private volatile long held;

    private volatile @Nullable AdsRequest request;
    private volatile boolean isHalfClosed;

    private AdsStream(MeshContext gateway, MeshNamespace namespace, ServerCallStreamObserver<EncodedReply> reply) {
        super(gateway.feed(), CurrentCall.caller().namespace());
        this.namespace = namespace;
        this.reply = reply;
        this.clock = gateway.clock();
    }

    /**
     * Opens a stream for the call that this thread is serving.
     *
     * @throws RefusedException as {@link Watcher#begin}
     */
    static AdsStream open(MeshContext gateway, MeshNamespace namespace, StreamObserver<EncodedReply> to) {
        ServerCallStreamObserver<EncodedReply> reply = (ServerCallStreamObserver<EncodedReply>) to;
        AdsStream stream = new AdsStream(gateway, namespace, reply);
        reply.disableAutoRequest();
        reply.setOnReadyHandler(stream::wake);
        reply.setOnCancelHandler(stream::leave);
        reply.setOnCloseHandler(stream::leave); // also ended when its credentials end
        stream.begin();
        namespace.opened(stream);
        reply.request(1);
        return stream;
    }

    private void leave() {
        end();
        namespace.closed(this);
    }

    /** @throws RefusedException if the request asks for more than it may, or there is no memory for it */
    @Override
    public void onNext(DiscoveryRequest message) {
        AdsRequest next = AdsRequest.of(message);
        memory.keep(held + next.heldBytes()); // counts from now on: it may wait long for a thread
        request = next;
        wake();
    }

    @Override
    public void onError(Throwable cancelled) {
        leave();
    }

    /** It is still sent what it has asked for: that is how people look at a gateway with a tool. */
    @Override
    public void onCompleted() {
        isHalfClosed = true;
        wake();
    }

    @Override
    protected boolean sendNext() {
        try {
            return takeOrSend();
        } finally {
            if (isOver()) {
                namespace.closed(this); // again: the client may have left while its response was made
            }
        }
    }

    /** Takes in the next request, or sends the next response. Returns whether there may be more to do. */
    private boolean takeOrSend() {
        boolean wasHalfClosed = isHalfClosed; // read first: a request may come between the two, and then the end
        AdsRequest next = request;
        if (next != null) {
            request = null;
            take(next);
            reply.request(1);
            return true;
        }
        if (!reply.isReady() || !namespace.room().admits(this)) {
            return false;
        }
        Optional<Response> response = session.next(namespace.resources().get(state(), this::wakeAll));
        if (response.isPresent()) {
            keep();
            namespace.room().take(this, response.get().size());
            if (isAsked) {
                cost.sent(response.get().size());
            }
            reply.onNext(response.get().encoded());
            return true;
        }
        isAsked = false;
        if (wasHalfClosed) {
            end();
            reply.onCompleted();
        }
        return false;
    }

    private void take(AdsRequest taken) {
        boolean isAnswer = taken.isAnswer() && session.takeAnswer(taken.type());
        boolean isChange = session.subscribe(taken.type(), taken.names());
        if (!isAnswer || isChange) {
            isAsked = true;
            pay();
        }
        if (isAnswer) {
            taken.rejection()
                    .ifPresent(why -> namespace.rejected(
                            new Nack(clock.instant(), client, taken.type().word(), why)));
        }
        keep();
    }

    private void keep() {
        held = session.heldBytes();
        memory.keep(held);
    }

    private void pay() {
        if (free > 0) {
            free--;
        } else {
            cost.anotherRequest();
        }
    }

    @Override
    protected void refuse(RefusedException why) {
        reply.onError(why);
    }
}
