package io.rollcall.server.cluster;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusalStatus;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.identity.grpc.CurrentCall;
import io.rollcall.server.identity.grpc.PassedCallers;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.v1.GatewayServiceGrpc;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Passes changes on to the gateway that decides, as calls of the same method with their caller's identity, and its answers
 * back. Refuses with {@link Refusal#STANDBY} what certainly did not arrive there. Runs right before the service, where
 * messages are parsed.
 */
public final class PassingInterceptor implements ServerInterceptor {
    private final Registry registry;
    private final Predicate<MethodDescriptor<?, ?>> isChange;
    private final PeerLinks peers;

    public PassingInterceptor(Registry registry, Predicate<MethodDescriptor<?, ?>> isChange, PeerLinks peers) {
        this.registry = registry;
        this.isChange = isChange;
        this.peers = peers;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        NamespaceName namespace = CurrentCall.caller().namespace();
        return registry.of(namespace).isDecidedHere() || !isChange.test(method)
                ? next.startCall(call, headers)
                : new Passed<>(call, peers.link(namespace));
    }

    private static <Q, R> MethodDescriptor<Q, R> underItsFullName(MethodDescriptor<Q, R> method) {
        return method.toBuilder()
                .setFullMethodName(MethodDescriptor.generateFullMethodName(
                        GatewayServiceGrpc.SERVICE_NAME, String.valueOf(method.getBareMethodName())))
                .build();
    }

    /** Cancelled with the call that it is for, since it is made in that one's context. */
    private static final class Passed<Q, R> extends ServerCall.Listener<Q> {
        private final ServerCall<Q, R> call;
        private final Sending sending = new Sending();
        private final ClientCall<Q, R> passed;
        private boolean hasRequest;

        Passed(ServerCall<Q, R> call, PeerLink to) {
            this.call = call;
            this.passed = to.channel()
                    .newCall(
                            underItsFullName(call.getMethodDescriptor()),
                            CallOptions.DEFAULT.withStreamTracerFactory(sending));
            call.request(2); // the request, and its end
        }

        @Override
        public void onMessage(Q request) {
            hasRequest = true;
            passed.start(new Answer<>(call, sending), PassedCallers.header(CurrentCall.identity()));
            passed.request(2);
            passed.sendMessage(request);
        }

        @Override
        public void onHalfClose() {
            if (hasRequest) {
                passed.halfClose();
            } else {
                throw Refusal.BAD_MESSAGE.because("request: missing (expected: one message)");
            }
        }
    }

    /** Notes whether a call has reached a connection: from then on the other gateway may have made the change. */
    private static final class Sending extends ClientStreamTracer.Factory {
        private volatile boolean hasBegun;

        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundHeaders() {
                    hasBegun = true;
                }
            };
        }
    }

    private static final class Answer<R> extends ClientCall.Listener<R> {
        private final ServerCall<?, R> call;
        private final Sending sending;
        private @Nullable R reply;

        Answer(ServerCall<?, R> call, Sending sending) {
            this.call = call;
            this.sending = sending;
        }

        @Override
        public void onMessage(R message) {
            reply = message;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            R sent = reply;
            if (status.isOk() && sent != null) {
                call.sendHeaders(new Metadata());
                call.sendMessage(sent);
                call.close(Status.OK, new Metadata());
            } else {
                RefusalStatus.close(call, PeerLink.refusal(status, trailers).orElseGet(this::unanswered));
            }
        }

        private RefusedException unanswered() {
            return sending.hasBegun
                    ? Refusal.STORE_UNAVAILABLE.because(
                            "the gateway that decides did not answer: the change may have been made; send it again")
                    : NamespaceRegistry.decidedElsewhere();
        }
    }
}
