package io.rollcall.client.internal.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.client.GatewayException;

/**
 * A gRPC channel for gateway RPCs that the client does not expose as methods. Each call is sent to the
 * gateway address that the client currently prefers, and is not retried if it fails. Thread-safe.
 */
public final class GatewayChannel extends Channel {
    private final RetryingCalls calls;
    private final ClientContext context;

    public GatewayChannel(ClientContext context) {
        this.calls = context.calls();
        this.context = context;
    }

    /**
     * Returns the client's internals, given the channel that {@code GatewayClient.channel()} returns. The command line
     * and the legacy classes need those internals, which the public {@code GatewayClient} does not expose.
     */
    public static ClientContext contextOf(Channel clientChannel) {
        return ((GatewayChannel) clientChannel).context;
    }

    public static RetryingCalls callsOf(Channel clientChannel) {
        return contextOf(clientChannel).calls();
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        ServerChannel server = calls.preferred();
        ClientCall<Q, R> call = server.channel().newCall(method, server.withToken(options));
        return new Call<>(call, server, method.getType() != MethodDescriptor.MethodType.UNARY);
    }

    @Override
    public String authority() {
        return calls.preferred().channel().authority();
    }

    /**
     * Wraps a call so that its error status explains which credential file or address needs fixing. If the call is a
     * stream, it is canceled when the client replaces the underlying connection, for example after a certificate
     * renewal or a failover.
     */
    private final class Call<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final ServerChannel server;
        private final boolean isStream;
        private final Runnable canceler = this::cancelForReconnect;
        /**
         * True once this call has been canceled because its connection was replaced. The caller is notified slightly
         * later, and may keep sending messages in the meantime. Those messages are dropped, because gRPC throws if a
         * message is sent on a canceled call.
         */
        private volatile boolean isReplaced;

        private volatile boolean isClosed;

        Call(ClientCall<Q, R> call, ServerChannel server, boolean isStream) {
            super(call);
            this.server = server;
            this.isStream = isStream;
        }

        private synchronized void cancelForReconnect() {
            isReplaced = true;
            cancel("the client switched to a new connection", null);
        }

        @Override
        public synchronized void sendMessage(Q message) {
            if (!isReplaced) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void halfClose() {
            if (!isReplaced) {
                super.halfClose();
            }
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            super.start(new ResponseListener(listener), headers);
            if (isStream) {
                server.registerWatch(canceler);
                if (isClosed) { // If the stream closed before being registered, onClose() had nothing to unregister.
                    server.unregisterStream(canceler);
                }
            }
        }

        private final class ResponseListener extends SimpleForwardingClientCallListener<R> {
            ResponseListener(Listener<R> listener) {
                super(listener);
            }

            @Override
            public void onMessage(R message) {
                calls.recordSuccess(server);
                super.onMessage(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                isClosed = true;
                server.unregisterStream(canceler);
                super.onClose(status.isOk() ? status : withDiagnosis(status, trailers), trailers);
            }
        }

        private Status withDiagnosis(Status status, Metadata trailers) {
            if (isReplaced) {
                return Status.UNAVAILABLE.withDescription(
                        "the client switched to a new connection; open the stream again");
            }
            GatewayException failure = server.describe(new StatusRuntimeException(status, trailers));
            // An idle stream can reach its deadline even though the gateway is healthy, so do not count a stream's
            // timeout as a failure of the gateway.
            if (!isStream
                    || status.getCode() != Status.Code.DEADLINE_EXCEEDED
                    || LostConnectionInterceptor.UNANSWERED.equals(status.getDescription())) {
                calls.recordFailure(server, status.getCode(), Failures.isBehind(failure));
            }
            return status.withDescription(failure.getMessage());
        }
    }
}
