package io.rollcall.server.cluster.peer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.registry.NamespaceRegistry;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ensures that a call reaches the gateway that it is meant for. TLS alone cannot ensure this, because gateways may
 * share a peer certificate. The caller sends the id of the intended gateway. Any other gateway refuses the call with
 * {@code NOT_OWNER} before running it, and returns its own id. Thread-safe.
 */
final class GatewayIdCheck implements ServerInterceptor {
    private static final Metadata.Key<String> INTENDED =
            Metadata.Key.of("rollcall-intended-gateway", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> REACHED =
            Metadata.Key.of("rollcall-reached-gateway", Metadata.ASCII_STRING_MARSHALLER);

    private final String self;
    private final Runnable onReached;

    /**
     * Records misrouted connections. If a call to a peer's address was answered by a different gateway, this map holds
     * the ID of the gateway that answered.
     */
    private final Map<PeerAddress, String> reached = new ConcurrentHashMap<>();

    /**
     * @param self this gateway's id
     * @param onReached runs for each call that is meant for this gateway, and must not block
     */
    GatewayIdCheck(String self, Runnable onReached) {
        this.self = self;
        this.onReached = onReached;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (self.equals(headers.get(INTENDED))) {
            onReached.run();
            return next.startCall(call, headers);
        }
        StatusRuntimeException refusal = RefusalStatus.of(NamespaceRegistry.notOwner());
        Metadata trailers = Objects.requireNonNull(refusal.getTrailers());
        trailers.put(REACHED, self);
        call.close(refusal.getStatus(), trailers);
        return new ServerCall.Listener<>() {};
    }

    /** Returns the interceptor for all calls to a peer. */
    ClientInterceptor callsTo(PeerAddress peer) {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                    @Override
                    public void start(Listener<R> listener, Metadata headers) {
                        headers.put(INTENDED, peer.gateway());
                        super.start(recordingResult(peer, listener), headers);
                    }
                };
            }
        };
    }

    private <R> ClientCall.Listener<R> recordingResult(PeerAddress peer, ClientCall.Listener<R> listener) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onHeaders(Metadata headers) {
                // A gateway that refuses a misrouted call sends only trailers. Headers therefore show that this call
                // has reached the intended peer.
                reached.remove(peer);
                super.onHeaders(headers);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                Optional.ofNullable(trailers.get(REACHED)).ifPresent(other -> reached.put(peer, other));
                super.onClose(status, trailers);
            }
        };
    }

    /**
     * If the last call to the peer's address reached a different gateway than the intended peer, returns a description
     * of that gateway for an alarm message. Otherwise returns empty.
     */
    Optional<String> reachedInsteadOf(PeerAddress peer) {
        return Optional.ofNullable(reached.get(peer))
                .map(other -> other.equals(self) ? "this gateway itself" : "gateway " + other);
    }

    /** Forgets the misrouted connections to all peers that are not in {@code running}. */
    void retain(Set<PeerAddress> running) {
        reached.keySet().retainAll(running);
    }
}
