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

/**
 * Reports every lost connection as UNAVAILABLE, which is the status that makes the client retry at the next address.
 * Without this interceptor, grpc-netty 1.83 reports UNKNOWN ("channel closed") if the connection breaks while a request
 * is being written.
 *
 * @param onUnavailable runs when a call fails with UNAVAILABLE and no trailers, before the caller is notified
 */
record LostConnectionInterceptor(Runnable onUnavailable) implements ClientInterceptor {

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        return GuardedInterceptor.withListener(call, listener -> new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                Status reported = corrected(status);
                // Trailers show that the connection works. The channel's state does not, because a
                // first call can complete before that state changes to READY.
                if (reported.getCode() == Status.Code.UNAVAILABLE
                        && trailers.keys().isEmpty()) {
                    onUnavailable.run();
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
