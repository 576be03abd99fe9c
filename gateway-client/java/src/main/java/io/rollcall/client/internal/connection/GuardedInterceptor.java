package io.rollcall.client.internal.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.client.internal.concurrent.Callbacks;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps an application's interceptor so that a call completes even if the interceptor's listener throws. For example,
 * gRPC only logs an exception from {@code onClose}. The caller would never receive the call's status, and would block
 * beyond its deadline.
 */
public record GuardedInterceptor(ClientInterceptor delegate) implements ClientInterceptor {

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        Guard guard = new Guard();
        return withListener(
                delegate.interceptCall(method, options, ClientInterceptors.intercept(next, guard)), guard::wrapCaller);
    }

    /**
     * Delivers one call's final status directly to the caller if the application's interceptor throws from
     * {@code onClose}. The guard sits between that interceptor and the transport, where it can catch the exception.
     */
    private static final class Guard implements ClientInterceptor {
        /** The caller's listener, or null once it has received the call's status. */
        private final AtomicReference<ClientCall.@Nullable Listener<?>> waiting = new AtomicReference<>();

        <R> ClientCall.Listener<R> wrapCaller(ClientCall.Listener<R> caller) {
            waiting.set(caller);
            return new SimpleForwardingClientCallListener<>(caller) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                    closeCaller(status, trailers);
                }
            };
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            ClientCall<Q, R> call = next.newCall(method, options);
            return withListener(call, listener -> new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onHeaders(Metadata headers) {
                    deliver(call, () -> super.onHeaders(headers));
                }

                @Override
                public void onMessage(R message) {
                    deliver(call, () -> super.onMessage(message));
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                    if (!Callbacks.run("An interceptor", () -> super.onClose(status, trailers))) {
                        closeCaller(status, trailers);
                    }
                }
            });
        }

        /**
         * Passes headers or a message to the interceptor. If the interceptor throws, gRPC cancels the call. As in
         * {@link ReplyStream}, a call whose connection has closed then ends only if its buffered messages are
         * requested. gRPC discards those messages.
         */
        private static void deliver(ClientCall<?, ?> call, Runnable event) {
            try {
                event.run();
            } catch (Throwable e) {
                call.request(Integer.MAX_VALUE);
                throw e;
            }
        }

        private void closeCaller(Status status, Metadata trailers) {
            ClientCall.Listener<?> caller = waiting.getAndSet(null);
            if (caller != null) {
                caller.onClose(status, trailers);
            }
        }
    }

    /**
     * Returns a call that forwards to {@code call}, but first applies {@code wrapper} to the listener that is passed to
     * {@code start}.
     */
    static <Q, R> ClientCall<Q, R> withListener(ClientCall<Q, R> call, UnaryOperator<ClientCall.Listener<R>> wrapper) {
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(ClientCall.Listener<R> listener, Metadata headers) {
                super.start(wrapper.apply(listener), headers);
            }
        };
    }
}
