package io.rollcall.server.cluster;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.rollcall.server.failure.Patience;
import io.rollcall.server.failure.Refusal;
import io.rollcall.server.failure.RefusedException;
import io.rollcall.server.identity.CallIdentity;
import io.rollcall.server.identity.grpc.CurrentCall;
import io.rollcall.server.watchdog.OutOfMemory;
import org.jspecify.annotations.Nullable;

/**
 * Holds calls while no gateway decides, instead of refusing them: calls the service again until another answer comes or
 * {@link Patience} ends. The credentials are checked again each time (I2).
 *
 * <p>Threads: the first attempt runs on the call's own, later ones on the workers of {@link Patience}. Streams pass through:
 * they wait by themselves.
 */
public final class HoldingInterceptor implements ServerInterceptor {
    private final Patience patience;
    private final Credentials credentials;

    /** Checks the credentials of a call that has waited. */
    @FunctionalInterface
    public interface Credentials {
        /** @throws RefusedException if they are no longer valid */
        void requireStill(Attributes connection, CallIdentity identity);
    }

    public HoldingInterceptor(Patience patience, Credentials credentials) {
        this.patience = patience;
        this.credentials = credentials;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
            return next.startCall(call, headers);
        }
        call.request(2); // the request, and its end
        return new Held<>(call, headers, next);
    }

    private final class Held<Q, R> extends ServerCall.Listener<Q> {
        private final ServerCall<Q, R> call;
        private final Metadata headers;
        private final ServerCallHandler<Q, R> next;
        private final Context context = Context.current();
        private final long end = patience.end();
        private @Nullable Q request;
        /** That of the present attempt. Guarded by this: attempts and the call's end come from different threads. */
        private ServerCall.@Nullable Listener<Q> service;

        private boolean isOver;

        Held(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            this.call = call;
            this.headers = headers;
            this.next = next;
        }

        @Override
        public void onMessage(Q message) {
            if (request != null) {
                throw Refusal.BAD_MESSAGE.because("request: several messages (expected: one)");
            }
            request = message;
        }

        @Override
        public void onHalfClose() {
            attempt();
        }

        private synchronized void attempt() {
            if (isOver) {
                return;
            }
            try {
                ServerCall.Listener<Q> begun = next.startCall(new Attempt(), headers);
                service = begun;
                if (request != null) {
                    begun.onMessage(request);
                }
                begun.onHalfClose();
            } catch (RefusedException refused) {
                if (!patience.askAgain(refused, end, this::again)) {
                    throw refused;
                }
            }
        }

        private void again() {
            context.run(() -> {
                try {
                    credentials.requireStill(call.getAttributes(), CurrentCall.identity());
                    attempt();
                } catch (RuntimeException | Error e) {
                    OutOfMemory.endProcessIf(e);
                    call.close(Status.UNKNOWN.withCause(e), new Metadata()); // the outermost interceptor says why
                }
            });
        }

        @Override
        public synchronized void onCancel() {
            isOver = true;
            if (service != null) {
                service.onCancel();
            }
        }

        @Override
        public synchronized void onComplete() {
            isOver = true;
            if (service != null) {
                service.onComplete();
            }
        }

        @Override
        public synchronized void onReady() {
            if (service != null) {
                service.onReady();
            }
        }

        /** The call, as the service sees it once. */
        private final class Attempt extends SimpleForwardingServerCall<Q, R> {
            Attempt() {
                super(call);
            }

            /** The request is here already. */
            @Override
            public void request(int messages) {}

            @Override
            public void close(Status status, Metadata trailers) {
                Throwable why = status.getCause();
                if (why == null || !patience.askAgain(why, end, Held.this::again)) {
                    super.close(status, trailers);
                }
            }
        }
    }
}
