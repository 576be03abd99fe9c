package io.rollcall.server.base.error;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.rollcall.server.base.identity.LogSubject;
import java.util.random.RandomGenerator;

/**
 * The outermost interceptor, which converts any exception from an inner interceptor or service into a gRPC status. A
 * {@link RefusedException} is mapped to its status and trailers. Running out of off-heap memory is reported as
 * {@link Refusal#OUT_OF_MEMORY}. Anything else, including an {@link Error}, is treated as a bug: the caller receives
 * {@link Refusal#INTERNAL} with a random incident number, and the stack trace is logged with the same number.
 *
 * @param incidents generates incident numbers; must be thread-safe
 * @param throttle delays the refusals of calls that never reach a service
 * @param listener notified of each refusal
 * @param replyBudget checked before each reply is sent
 */
public record RefusalInterceptor(
        RandomGenerator incidents, RefusalThrottle throttle, RefusalListener listener, ReplyBudget replyBudget)
        implements ServerInterceptor {
    /**
     * The connection attribute that identifies the authenticated caller. If a call fails with an unexpected error, this
     * caller is named in the log entry with the stack trace.
     */
    public static final Attributes.Key<LogSubject> CALLER = Attributes.Key.create("rollcall-logged-caller");

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        RefusableCall<Q, R> refusable = new RefusableCall<>(call, this);
        try {
            return new ExceptionHandlingListener<>(next.startCall(refusable, headers), refusable);
        } catch (RuntimeException | Error e) {
            refusable.refuseBeforeStart(e);
            return new ServerCall.Listener<>() {};
        }
    }

    /**
     * Refuses the call if one of the service's callbacks throws, and then stops delivering messages to the service. To
     * let the service release its resources, this listener still notifies the service when the call completes or is
     * canceled.
     *
     * <p>For speed, this class does not extend gRPC's forwarding listener, and neither does any other listener that
     * heartbeats pass through. All subclasses of the forwarding listener share its methods, so each of those methods
     * calls delegates of many different types. The JIT compiler cannot inline such calls.
     */
    private static final class ExceptionHandlingListener<Q> extends ServerCall.Listener<Q> {
        private final ServerCall.Listener<Q> service;
        private final RefusableCall<Q, ?> call;
        private boolean refused; // needs no lock, because gRPC serializes the callbacks of a call

        ExceptionHandlingListener(ServerCall.Listener<Q> service, RefusableCall<Q, ?> call) {
            this.service = service;
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (!refused) {
                try {
                    service.onMessage(message);
                } catch (RuntimeException | Error e) {
                    refused = true;
                    call.refuse(e);
                }
            }
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                try {
                    service.onHalfClose();
                } catch (RuntimeException | Error e) {
                    refused = true;
                    call.refuse(e);
                }
            }
        }

        @Override
        public void onReady() {
            if (!refused) {
                try {
                    service.onReady();
                } catch (RuntimeException | Error e) {
                    refused = true;
                    call.refuse(e);
                }
            }
        }

        @Override
        public void onCancel() {
            try {
                service.onCancel();
            } catch (RuntimeException | Error e) {
                refused = true;
                call.refuse(e);
            }
        }

        @Override
        public void onComplete() {
            try {
                service.onComplete();
            } catch (RuntimeException | Error e) {
                refused = true;
                call.refuse(e);
            }
        }
    }
}
