package io.rollcall.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * A gRPC channel for methods that {@link GatewayClient} has no call for. Each call goes to the address that is preferred
 * when it begins, and is not repeated. Thread-safe.
 */
final class GatewayChannel extends Channel {
    private final RetryingCalls calls;

    GatewayChannel(RetryingCalls calls) {
        this.calls = calls;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        ServerChannel server = calls.preferred();
        ClientCall<Q, R> call = server.channel().newCall(method, RetryingCalls.withToken(options, server));
        return new Call<>(call, server, method.getType() != MethodDescriptor.MethodType.UNARY);
    }

    @Override
    public String authority() {
        return calls.preferred().channel().authority();
    }

    /** A call whose failure names the file or address to mend. A stream ends when its connection is replaced. */
    private final class Call<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final ServerChannel server;
        private final boolean isStream;
        private final Runnable hangUp = this::replace;
        /** Then it is cancelled, and gRPC allows no more requests on it; its caller learns of that a moment later. */
        private volatile boolean isReplaced;

        private volatile boolean isOver;

        Call(ClientCall<Q, R> call, ServerChannel server, boolean isStream) {
            super(call);
            this.server = server;
            this.isStream = isStream;
        }

        private synchronized void replace() {
            isReplaced = true;
            cancel("the connection is replaced", null);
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
            super.start(new Answers(listener), headers);
            if (isStream) {
                server.hold(hangUp);
                if (isOver) { // it ended before it was held
                    server.release(hangUp);
                }
            }
        }

        private final class Answers extends SimpleForwardingClientCallListener<R> {
            Answers(Listener<R> listener) {
                super(listener);
            }

            @Override
            public void onMessage(R message) {
                calls.answered(server);
                super.onMessage(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                isOver = true;
                server.release(hangUp);
                super.onClose(status.isOk() ? status : described(status, trailers), trailers);
            }
        }

        private Status described(Status status, Metadata trailers) {
            if (isReplaced) {
                return Status.UNAVAILABLE.withDescription("the connection was replaced; open the stream again");
            }
            if (!isStream
                    || status.getCode() != Status.Code.DEADLINE_EXCEEDED) { // a quiet stream's end is nobody's fault
                calls.failed(server, status.getCode());
            }
            return status.withDescription(server.describe(new StatusRuntimeException(status, trailers))
                    .getMessage());
        }
    }
}
