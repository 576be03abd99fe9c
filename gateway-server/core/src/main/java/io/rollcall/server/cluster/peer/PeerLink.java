package io.rollcall.server.cluster.peer;

import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Ticker;
import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.rollcall.peer.ActionOutcome;
import io.rollcall.peer.AdministratorAction;
import io.rollcall.peer.HeartbeatAgesReply;
import io.rollcall.peer.HeartbeatAgesRequest;
import io.rollcall.peer.LatestChangesReply;
import io.rollcall.peer.LatestChangesRequest;
import io.rollcall.peer.PeerConsoleServiceGrpc;
import io.rollcall.peer.PeerReplicaServiceGrpc;
import io.rollcall.peer.PeerServiceGrpc;
import io.rollcall.peer.RefusedNodes;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.registry.NamespaceRegistry;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A connection to another gateway, used to forward calls and heartbeats. Thread-safe. */
public final class PeerLink implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerLink.class);

    /**
     * A gRPC trailer that a namespace's owner adds when it refuses a forwarded call because of the original caller's
     * credentials. The trailer tells the forwarding gateway that its own credentials were not the problem, so it must
     * relay the error to the caller.
     */
    private static final Metadata.Key<String> CALLER_REFUSED =
            Metadata.Key.of("rollcall-caller-refused", Metadata.ASCII_STRING_MARSHALLER);

    private final ManagedChannel channel;
    private final HeartbeatForwarder heartbeats;

    /**
     * Creates a link over the given channel.
     *
     * @param onDisconnect called when the peer closes the connection, but only if the peer has sent at least one reply
     *     on that connection
     */
    PeerLink(ManagedChannel channel, Ticker ticker, Runnable onDisconnect) {
        this.channel = channel;
        this.heartbeats = new HeartbeatForwarder(PeerServiceGrpc.newStub(channel), ticker, onDisconnect);
    }

    /** Returns whether this link is closed and accepts no more requests. */
    boolean isClosed() {
        return heartbeats.isClosed();
    }

    public ManagedChannel channel() {
        return channel;
    }

    public HeartbeatForwarder heartbeats() {
        return heartbeats;
    }

    /**
     * Forwards an administrator's console action to the peer.
     *
     * @param interceptor receives the call's trailers before the future completes
     * @return a future with the outcome. The future fails with a {@link RefusedException} if the action definitely had
     *     no effect, or with a {@link TimeoutException} if the result is unknown.
     */
    CompletableFuture<ActionOutcome> act(AdministratorAction action, ClientInterceptor interceptor) {
        CompletableFuture<ActionOutcome> result = new CompletableFuture<>();
        FutureCallback<ActionOutcome> callback = new FutureCallback<>() {
            @Override
            public void onSuccess(@Nullable ActionOutcome outcome) {
                result.complete(outcome);
            }

            @Override
            public void onFailure(Throwable failure) {
                Metadata trailers = Status.trailersFromThrowable(failure);
                result.completeExceptionally(refusal(
                                Status.fromThrowable(failure), trailers == null ? new Metadata() : trailers)
                        .<Throwable>map(refused -> refused)
                        .orElseGet(() -> new TimeoutException("the gateway that owns the namespace did not respond")));
            }
        };
        // The future completes only when the call closes, so the interceptor has seen the trailers by then.
        var stub = PeerConsoleServiceGrpc.newFutureStub(channel).withInterceptors(interceptor);
        Futures.addCallback(stub.act(action), callback, Runnable::run);
        return result;
    }

    /**
     * Converts the status of a call that this gateway forwarded to a peer into the error for the original caller.
     * Returns empty if the status is not a refusal.
     *
     * <p>This gateway has already authenticated and authorized the original caller. An authentication or permission
     * error from the peer therefore normally means that the peer rejected this gateway itself, which happens whenever
     * this gateway's membership record is briefly missing from etcd. Such an error is converted to {@code NOT_OWNER},
     * so that the call is retried.
     *
     * <p>The exception is an error that the peer sent with {@link #refuseCaller}. It does concern the original caller,
     * and is returned unchanged.
     */
    public static Optional<RefusedException> refusal(Status status, Metadata trailers) {
        return RefusalStatus.refusal(status, trailers)
                .map(refused -> switch (refused.refusal().code()) {
                    case UNAUTHENTICATED, PERMISSION_DENIED ->
                        trailers.containsKey(CALLER_REFUSED) ? refused : NamespaceRegistry.notOwner();
                    default -> refused;
                });
    }

    /**
     * Refuses a call that another gateway has forwarded to this one, because the original caller's credentials are no
     * longer valid. The error is marked so that the forwarding gateway relays it to that caller unchanged.
     */
    public static void refuseCaller(ServerCall<?, ?> call, RefusedException refusal) {
        StatusRuntimeException error = RefusalStatus.of(refusal);
        Metadata trailers = requireNonNull(error.getTrailers());
        trailers.put(CALLER_REFUSED, "true");
        call.close(error.getStatus(), trailers);
    }

    /**
     * Requests from the peer a list of the nodes that have not sent a heartbeat recently. The list covers only the
     * namespaces that the peer owns.
     */
    public void heartbeatAges(Consumer<HeartbeatAgesReply> onReply) {
        PeerServiceGrpc.newStub(channel).heartbeatAges(HeartbeatAgesRequest.getDefaultInstance(), polled(onReply));
    }

    /** Tells the peer which nodes of a restored namespace this gateway refuses. */
    public void reportRefusedNodes(RefusedNodes nodes) {
        PeerServiceGrpc.newStub(channel).reportRefusedNodes(nodes, polled(_ -> {}));
    }

    /** Requests the revisions of the latest changes that the peer has received from etcd. */
    void latestChanges(Consumer<LatestChangesReply> onReply) {
        PeerReplicaServiceGrpc.newStub(channel)
                .latestChanges(LatestChangesRequest.getDefaultInstance(), polled(onReply));
    }

    /**
     * Returns the observer for a request that is repeated periodically. A failure is only logged, because the next
     * request follows soon.
     */
    private static <R> StreamObserver<R> polled(Consumer<R> onReply) {
        return new StreamObserver<>() {
            @Override
            public void onNext(R reply) {
                onReply.accept(reply);
            }

            @Override
            public void onError(Throwable failure) {
                log.debug("a periodic request to a peer gateway failed", failure);
            }

            @Override
            public void onCompleted() {}
        };
    }

    /**
     * Pings the peer, or closes the link if the peer is hung. A hung peer keeps its connections open, so requests would
     * wait forever if this method did not close the link.
     */
    void checkLiveness() {
        if (heartbeats.isResponsive()) {
            heartbeats.ping();
        } else {
            close();
        }
    }

    /**
     * Closes the connection after its in-flight calls complete. Call this method even if {@link #isClosed} already
     * returns true. That method reports only the state of the heartbeat stream, and the connection stays open when the
     * peer refuses that stream.
     */
    void closeGracefully() {
        channel.shutdown();
    }

    /**
     * Closes the link and cancels all in-flight requests. It is up to each caller to retry a request if that is safe.
     */
    @Override
    public void close() {
        // Close the heartbeat forwarder first, so that it does not mistake the channel's shutdown for a peer
        // disconnect.
        heartbeats.close();
        channel.shutdownNow();
    }
}
