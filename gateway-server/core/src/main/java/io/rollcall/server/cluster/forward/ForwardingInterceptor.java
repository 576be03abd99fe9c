package io.rollcall.server.cluster.forward;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.cluster.peer.PeerLink;
import io.rollcall.server.cluster.peer.PeerLinks;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.v1.GatewayServiceGrpc;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Forwards write requests to the gateway that owns the namespace, and relays that gateway's response. The forwarded
 * call uses the same method and carries the original caller's identity. If forwarding fails before the request was
 * sent, the call is refused with {@link Refusal#NOT_OWNER}.
 *
 * <p>A client may read from this gateway right after its write, and must then see that write (R1). Before this gateway
 * relays a reply or a refusal, it therefore ensures that later reads include the state on which the owner based its
 * response. See {@link io.rollcall.server.registry.ReadBarrier#beforeAnswering}.
 *
 * <p>This interceptor runs immediately before the service, so the messages that it receives are already parsed.
 *
 * @param replyExecutor sends the replies, which would otherwise be sent on the registry's writer thread
 */
record ForwardingInterceptor(
        Registry registry,
        Predicate<MethodDescriptor<?, ?>> isChange,
        PeerLinks peers,
        PeerStatistics statistics,
        Executor replyExecutor)
        implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        NamespaceName namespace = CurrentCall.caller().namespace();
        return registry.of(namespace).isOwner() || !isChange.test(method)
                ? next.startCall(call, headers)
                : new ForwardingListener<>(call, registry.of(namespace), peers.link(namespace));
    }

    private static <Q, R> MethodDescriptor<Q, R> withFullServiceName(MethodDescriptor<Q, R> method) {
        return method.toBuilder()
                .setFullMethodName(MethodDescriptor.generateFullMethodName(
                        GatewayServiceGrpc.SERVICE_NAME, String.valueOf(method.getBareMethodName())))
                .build();
    }

    /**
     * Forwards one call. The outgoing call is created in the incoming call's context, so canceling the incoming call
     * also cancels the outgoing call.
     */
    private final class ForwardingListener<Q, R> extends ServerCall.Listener<Q> {
        private final ServerCall<Q, R> call;
        private final NamespaceRegistry namespace;
        private final SendTracker sendTracker = new SendTracker();
        private final ClientCall<Q, R> forwarded;
        private boolean hasRequest;

        ForwardingListener(ServerCall<Q, R> call, NamespaceRegistry namespace, PeerLink owner) {
            this.namespace = namespace;
            this.call = call;
            this.forwarded = owner.channel()
                    .newCall(
                            withFullServiceName(call.getMethodDescriptor()),
                            CallOptions.DEFAULT.withStreamTracerFactory(sendTracker));
            // Request two messages although a unary call has only one, so that an extra message is detected.
            call.request(2);
        }

        @Override
        public void onMessage(Q request) {
            hasRequest = true;
            statistics.recordForwarded(PeerStatistics.CallType.WRITE);
            forwarded.start(new ResponseRelay(), ForwardedCallerInterceptor.header(CurrentCall.identity()));
            forwarded.request(2);
            forwarded.sendMessage(request);
        }

        @Override
        public void onHalfClose() {
            if (hasRequest) {
                forwarded.halfClose();
            } else {
                throw Refusal.BAD_MESSAGE.because("the call contains no request message (expected: exactly one)");
            }
        }

        private final class ResponseRelay extends ClientCall.Listener<R> {

            private @Nullable R reply;

            @Override
            public void onMessage(R message) {
                reply = message;
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                R received = reply;
                Runnable answer = status.isOk() && received != null
                        ? () -> send(received)
                        : () -> RefusalStatus.close(
                                call, PeerLink.refusal(status, trailers).orElseGet(this::noResponseError));
                namespace
                        .barrier()
                        .beforeAnswering(OwnerRevisionInterceptor.revisionIn(trailers))
                        .thenRunAsync(answer, replyExecutor);
            }

            private void send(R received) {
                try {
                    call.sendHeaders(new Metadata());
                    call.sendMessage(received);
                    call.close(Status.OK, new Metadata());
                } catch (RuntimeException e) {
                    call.close(Status.fromThrowable(e), new Metadata());
                }
            }

            private RefusedException noResponseError() {
                return sendTracker.headersSent
                        ? Refusal.STORE_UNAVAILABLE.because(
                                "the gateway that owns the namespace did not respond, so it is unknown whether the"
                                        + " change was applied; retry the request")
                        : NamespaceRegistry.notOwner();
            }
        }
    }

    /**
     * Records whether the forwarded call has been sent. Once the call is sent, the namespace's owner may have applied
     * the change, even if no response arrives.
     */
    private static final class SendTracker extends ClientStreamTracer.Factory {
        private volatile boolean headersSent;

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundHeaders() {
                    headersSent = true;
                }
            };
        }
    }
}
