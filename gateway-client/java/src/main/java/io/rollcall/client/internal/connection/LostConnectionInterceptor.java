package io.rollcall.client.internal.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Reports every lost connection as UNAVAILABLE, which is the status that makes the client retry at the next address.
 * Without this interceptor, grpc-netty 1.83 reports UNKNOWN ("channel closed") if the connection breaks while a request
 * is being written.
 *
 * <p>There is one exception. An overloaded gateway closes a new connection if it cannot get to the TLS handshake in
 * time. This interceptor reports such a loss as DEADLINE_EXCEEDED, so that the client backs off, and does not conclude
 * that the gateway is gone.
 *
 * @param hasWaited returns whether the call began while the connection was still being set up, and that setup began
 *     several seconds ago
 * @param onUnavailable runs when a call fails with UNAVAILABLE and no trailers, before the caller is notified
 */
record LostConnectionInterceptor(BooleanSupplier hasWaited, Consumer<Status> onUnavailable)
        implements ClientInterceptor {
    /**
     * The description of the DEADLINE_EXCEEDED status that this interceptor creates for an unanswered connection. It
     * distinguishes that status from a call that has reached its own deadline.
     */
    static final String UNANSWERED = "the gateway did not respond on a new connection";

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        return GuardedInterceptor.withListener(call, listener -> new SimpleForwardingClientCallListener<>(listener) {
            private boolean hasResponded;

            @Override
            public void onHeaders(Metadata headers) {
                hasResponded = true;
                super.onHeaders(headers);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                Status reported = corrected(status);
                // An UNAVAILABLE status with trailers was sent by the gateway, so only one without trailers means a
                // lost connection. Testing whether the channel's state is READY would be unreliable, because the
                // gateway's reply to the first call can arrive before the channel enters that state.
                if (reported.getCode() == Status.Code.UNAVAILABLE
                        && trailers.keys().isEmpty()) {
                    onUnavailable.accept(reported);
                    if (!hasResponded && hasWaited.getAsBoolean() && ConnectionFault.isUnanswered(reported)) {
                        reported = Status.DEADLINE_EXCEEDED
                                .withDescription(UNANSWERED)
                                .withCause(status.getCause());
                    }
                }
                super.onClose(reported, trailers);
            }
        });
    }

    /**
     * Maps an UNKNOWN status that was caused by an IOException to UNAVAILABLE. This never affects a status that the
     * gateway sent, because only locally generated statuses have a cause.
     */
    private static Status corrected(Status status) {
        return status.getCode() == Status.Code.UNKNOWN && status.getCause() instanceof IOException
                ? Status.UNAVAILABLE.withDescription(status.getDescription()).withCause(status.getCause())
                : status;
    }
}
