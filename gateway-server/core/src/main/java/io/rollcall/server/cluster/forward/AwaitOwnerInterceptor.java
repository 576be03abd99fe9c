package io.rollcall.server.cluster.forward;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.rollcall.server.access.grpc.CurrentCall;
import io.rollcall.server.base.error.NoOwnerRetry;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.server.base.threads.CatchAll;
import org.jspecify.annotations.Nullable;

/**
 * Holds unary calls, instead of refusing them, while their namespace has no owning gateway. A held call is passed to
 * the gRPC service repeatedly, until the service returns a result other than {@link Refusal#NOT_OWNER} or the
 * {@link NoOwnerRetry} deadline passes. The caller's credentials are revalidated before each retry (I2).
 *
 * <p>Threading: the first attempt runs on the call's thread, and retries run on the worker threads of
 * {@link NoOwnerRetry}. Streaming calls are not intercepted, because they implement their own waiting. Health checks
 * are not intercepted either, because they must report a missing owner instead of waiting for one.
 */
public record AwaitOwnerInterceptor(NoOwnerRetry retryPolicy, Credentials credentials) implements ServerInterceptor {

    /** Revalidates a call's credentials before each retry while the call waits for the namespace to have an owner. */
    @FunctionalInterface
    public interface Credentials {
        /** @throws RefusedException if the credentials are no longer valid */
        void requireStillValid(Attributes connection, CallIdentity identity);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        if (method.getType() != MethodType.UNARY || "HealthCheck".equals(method.getBareMethodName())) {
            return next.startCall(call, headers);
        }
        // Request two messages although a unary call has only one, so that an extra message can be refused.
        call.request(2);
        return new HoldingListener<>(call, headers, next);
    }

    private final class HoldingListener<Q, R> extends ServerCall.Listener<Q> {
        private final ServerCall<Q, R> call;
        private final Metadata headers;
        private final ServerCallHandler<Q, R> next;
        private final Context context = Context.current();
        private final long deadline = retryPolicy.deadline();
        private @Nullable Q request;
        /**
         * The service's listener for the current attempt. Guarded by {@code this}, because a retry and the completion
         * of the call can run on different threads.
         */
        private ServerCall.@Nullable Listener<Q> service;

        private boolean isClosed;

        HoldingListener(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            this.call = call;
            this.headers = headers;
            this.next = next;
        }

        @Override
        public void onMessage(Q message) {
            if (request != null) {
                throw Refusal.BAD_MESSAGE.because("the call contains several request messages (expected: exactly one)");
            }
            request = message;
        }

        @Override
        public void onHalfClose() {
            attempt();
        }

        private synchronized void attempt() {
            if (isClosed) {
                return;
            }
            try {
                ServerCall.Listener<Q> listener = next.startCall(new Attempt(), headers);
                service = listener;
                if (request != null) {
                    listener.onMessage(request);
                }
                listener.onHalfClose();
            } catch (RefusedException refused) {
                if (!retryPolicy.scheduleRetry(refused, deadline, this::retry)) {
                    throw refused;
                }
            }
        }

        private void retry() {
            // If the retry throws, close the call with the exception as the cause. The status UNKNOWN is only a
            // placeholder, because RefusalInterceptor derives the real status from that cause.
            context.run(() -> CatchAll.failureOf(this::reauthenticateAndAttempt)
                    .ifPresent(e -> call.close(Status.UNKNOWN.withCause(e), new Metadata())));
        }

        private void reauthenticateAndAttempt() {
            credentials.requireStillValid(call.getAttributes(), CurrentCall.identity());
            attempt();
        }

        @Override
        public synchronized void onCancel() {
            isClosed = true;
            if (service != null) {
                service.onCancel();
            }
        }

        @Override
        public synchronized void onComplete() {
            isClosed = true;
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

        /**
         * Wraps the call for one attempt. If the service tries to close the call with {@code NOT_OWNER}, the wrapper
         * keeps the call open and schedules a retry.
         */
        private final class Attempt extends SimpleForwardingServerCall<Q, R> {
            Attempt() {
                super(call);
            }

            /** Does nothing, because the call's only request message has already been received. */
            @Override
            public void request(int messages) {}

            @Override
            public void close(Status status, Metadata trailers) {
                Throwable cause = status.getCause();
                if (cause == null || !retryPolicy.scheduleRetry(cause, deadline, HoldingListener.this::retry)) {
                    super.close(status, trailers);
                }
            }
        }
    }
}
