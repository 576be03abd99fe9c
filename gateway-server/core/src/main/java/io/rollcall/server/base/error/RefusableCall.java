package io.rollcall.server.base.error;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.rollcall.server.base.identity.LogSubject;
import io.rollcall.server.base.threads.OutOfMemory;
import java.util.HexFormat;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that is closed exactly once, either by the service or by a refusal. Anything that the service sends afterwards
 * is ignored. A service can also refuse the call by passing a {@link RefusedException} to {@code observer.onError}.
 *
 * <p>Unlike gRPC's own {@code ServerCall} implementations, this class is thread-safe, because one thread may close the
 * call while another thread is sending a message on it.
 */
final class RefusableCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private static final Logger log = LoggerFactory.getLogger(RefusableCall.class);

    private final RefusalInterceptor interceptor;
    private boolean isClosed; // Guarded by "this", so no thread can send once the call starts closing.

    RefusableCall(ServerCall<Q, R> call, RefusalInterceptor interceptor) {
        super(call);
        this.interceptor = interceptor;
    }

    /** Closes the call because of an exception. Unexpected exceptions are logged even if the call is already closed. */
    void refuse(Throwable thrown) {
        RefusedException refusal = refusalOf(thrown);
        if (closeOnce(RefusalStatus.status(refusal), RefusalStatus.trailers(refusal))) {
            notifyListener(refusal);
        }
    }

    /**
     * Refuses a call because of an exception that was thrown while the call was being started. The
     * {@link RefusalThrottle} may delay the refusal. The call is marked as closed immediately, so nothing else is sent
     * during the delay.
     */
    void refuseBeforeStart(Throwable thrown) {
        RefusedException refusal = refusalOf(thrown);
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
        }
        notifyListener(refusal);
        interceptor
                .throttle()
                .throttleCall(
                        getAttributes(),
                        () -> super.close(RefusalStatus.status(refusal), RefusalStatus.trailers(refusal)));
    }

    private RefusedException refusalOf(Throwable thrown) {
        if (thrown instanceof RefusedException refused) {
            return refused;
        }
        return OutOfMemory.exitOrRefuse(thrown) ? RefusedException.noMemory() : incident(thrown);
    }

    private void notifyListener(RefusedException refusal) {
        interceptor.listener().onRefused(getAttributes(), getMethodDescriptor().getFullMethodName(), refusal);
    }

    private synchronized boolean closeOnce(Status status, Metadata trailers) {
        if (isClosed) {
            return false;
        }
        isClosed = true;
        super.close(status, trailers);
        return true;
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!isClosed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(R message) {
        if (!isClosed) {
            interceptor.replyBudget().require(message);
            super.sendMessage(message);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        Throwable cause = status.getCause();
        if (cause instanceof RefusedException || (cause != null && status.getCode() == Status.Code.UNKNOWN)) {
            refuse(cause);
        } else {
            closeOnce(status, trailers);
        }
    }

    private RefusedException incident(Throwable cause) {
        String number = HexFormat.of().toHexDigits(interceptor.incidents().nextInt());
        LogSubject caller =
                Objects.requireNonNullElse(getAttributes().get(RefusalInterceptor.CALLER), LogSubject.UNKNOWN);
        caller.addTo(log.atError())
                .addKeyValue("reason", Refusal.INTERNAL)
                .setCause(cause)
                .log("Incident {}: {} failed", number, getMethodDescriptor().getFullMethodName());
        return Refusal.INTERNAL.because("internal error; see the gateway log for incident " + number);
    }
}
