package io.rollcall.server.access.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.server.access.auth.Authentication;
import io.rollcall.server.access.auth.Authenticator;
import io.rollcall.server.access.auth.Connection;
import io.rollcall.server.access.auth.OpenStream;
import io.rollcall.server.base.error.RefusalStatus;
import io.rollcall.server.base.identity.RequiredCredentials;
import java.util.function.Function;

/**
 * Authenticates each call with the {@link Authenticator} and stores the identity in {@link CurrentCall}. Invalid
 * callers are refused before the call reaches the service. The credentials of a unary call are checked again when its
 * request is complete. Streams are registered so that they are closed when their credentials become invalid.
 *
 * <p>The {@code ServerCall} passed to this interceptor must be thread-safe, because a revocation may close the call
 * from one thread while another thread is sending on it.
 *
 * @param requirements a function that returns the credentials required to call a given gRPC method
 */
public record IdentityInterceptor(
        Authenticator authenticator, Function<MethodDescriptor<?, ?>, RequiredCredentials> requirements)
        implements ServerInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Connection connection = ConnectionIdentifier.connectionOf(call.getAttributes());
        if (connection == null) {
            ConnectionIdentifier.requireNotRefused(call.getAttributes());
        }
        Authentication authentication = authenticator.identify(connection);
        RequiredCredentials required = requirements.apply(call.getMethodDescriptor());
        authenticator.requireNotBehind(authentication, required);
        if (authenticator.needsToken(authentication, required)) {
            authentication = authenticator.authenticate(authentication, headers.getAll(AUTHORIZATION));
        }
        Context identified = Context.current()
                .withValues(
                        CurrentCall.KEY,
                        authentication.identity(),
                        CurrentCall.LAST_HEARTBEAT,
                        authentication.lastHeartbeat());
        ServerCall.Listener<Q> service = Contexts.interceptCall(identified, call, headers, next);
        return call.getMethodDescriptor().getType() == MethodType.UNARY
                ? new UnaryListener<>(service, authentication)
                : new StreamListener<>(
                        service,
                        authenticator.registerStream(
                                authentication, required, refusal -> RefusalStatus.close(call, refusal)));
    }

    /**
     * Checks the credentials of a unary call again once the client has finished sending the request. A client can delay
     * the request, for example by an hour, and the credentials may expire or be revoked in the meantime.
     */
    private final class UnaryListener<Q> extends ServerCall.Listener<Q> {
        private final ServerCall.Listener<Q> service;
        private final Authentication authentication;

        UnaryListener(ServerCall.Listener<Q> service, Authentication authentication) {
            this.service = service;
            this.authentication = authentication;
        }

        @Override
        public void onMessage(Q message) {
            service.onMessage(message);
        }

        @Override
        public void onHalfClose() {
            authenticator.requireStillValid(authentication);
            service.onHalfClose();
        }

        @Override
        public void onReady() {
            service.onReady();
        }

        @Override
        public void onCancel() {
            service.onCancel();
        }

        @Override
        public void onComplete() {
            service.onComplete();
        }
    }

    /** Unregisters a stream from the periodic check of credentials when its call completes or is canceled. */
    private static final class StreamListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final OpenStream stream;

        StreamListener(ServerCall.Listener<Q> service, OpenStream stream) {
            super(service);
            this.stream = stream;
        }

        /**
         * Drops the message if the gateway has aborted the stream. A client can ignore the error status and keep
         * sending messages until its connection is closed.
         */
        @Override
        public void onMessage(Q message) {
            if (!stream.isAborted()) {
                super.onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            if (!stream.isAborted()) {
                super.onHalfClose();
            }
        }

        @Override
        public void onCancel() {
            stream.close();
            super.onCancel();
        }

        @Override
        public void onComplete() {
            stream.close();
            super.onComplete();
        }
    }
}
