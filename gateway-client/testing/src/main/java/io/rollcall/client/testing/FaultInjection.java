package io.rollcall.client.testing;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.RegisterNodeResponse;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the faults that a test has injected into the fake gateway. These faults determine whether a call succeeds, is
 * refused, hangs or loses its reply. Guarded by {@code this}.
 */
final class FaultInjection {
    private static final Metadata.Key<String> PUSHBACK =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

    private @Nullable StatusRuntimeException refusal;
    private int refusalCount;
    private boolean stalled;
    private int repliesToLose;
    private int registrationRepliesToLose;

    /**
     * Makes the fake gateway refuse every call with the given status code and reason, until {@link #recover} is called.
     *
     * @param retryAfter the retry delay to send with each refusal, or null to send none
     */
    synchronized void refuse(Status.Code code, String reason, @Nullable Duration retryAfter) {
        refusal = refusal(code, reason, retryAfter);
    }

    synchronized int refusalCount() {
        return refusalCount;
    }

    synchronized void stall() {
        stalled = true;
    }

    synchronized void loseReplies(int count) {
        repliesToLose = count;
    }

    synchronized void loseRegistrationReplies(int count) {
        registrationRepliesToLose = count;
    }

    synchronized void recover() {
        refusal = null;
        stalled = false;
        repliesToLose = 0;
        registrationRepliesToLose = 0;
    }

    /**
     * Applies any injected refusal or stall to a call. Returns true if the call may proceed, or false if it has been
     * refused or must be left without a response.
     */
    synchronized boolean admits(StreamObserver<?> responseObserver) {
        if (refusal != null && !stalled) {
            refusalCount++;
            responseObserver.onError(refusal);
        }
        return refusal == null && !stalled;
    }

    synchronized <R> void respond(StreamObserver<R> responseObserver, Supplier<R> handler) {
        if (send(responseObserver, handler) != null) {
            responseObserver.onCompleted();
        }
    }

    /**
     * Responds to a streamed heartbeat, and returns whether the stream is now closed. As on a real gateway, the stream
     * is closed after any response other than an acknowledgment.
     */
    synchronized boolean respondOnStream(
            StreamObserver<HeartbeatResponse> responseObserver, Supplier<HeartbeatResponse> handler) {
        HeartbeatResponse sent = send(responseObserver, handler);
        if (sent != null && !sent.getStatus().equals("acknowledged")) {
            responseObserver.onCompleted();
            return true;
        }
        return sent == null && !stalled;
    }

    private boolean shouldLose(Object reply) {
        if (reply instanceof RegisterNodeResponse && registrationRepliesToLose > 0) {
            registrationRepliesToLose--;
            return true;
        }
        if (repliesToLose > 0) {
            repliesToLose--;
            return true;
        }
        return false;
    }

    static StatusRuntimeException refusal(Status.Code code, String reason) {
        return refusal(code, reason, null);
    }

    static StatusRuntimeException refusal(Status.Code code, String reason, @Nullable Duration retryAfter) {
        com.google.rpc.Status.Builder status = com.google.rpc.Status.newBuilder()
                .setCode(code.value())
                .setMessage("refused by the fake gateway")
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setReason(reason)
                        .setDomain("rollcall")
                        .build()));
        Metadata pushback = new Metadata();
        if (retryAfter != null) {
            pushback.put(PUSHBACK, Long.toString(pushbackMillis(retryAfter)));
            status.addDetails(Any.pack(RetryInfo.newBuilder()
                    .setRetryDelay(com.google.protobuf.Duration.newBuilder()
                            .setSeconds(retryAfter.getSeconds())
                            .setNanos(retryAfter.getNano()))
                    .build()));
        }
        return StatusProto.toStatusRuntimeException(status.build(), pushback);
    }

    /**
     * Converts a delay to milliseconds for the {@code grpc-retry-pushback-ms} trailer. The result is capped at the
     * int32 maximum, as on a real gateway.
     */
    private static long pushbackMillis(Duration delay) {
        return delay.toSeconds() >= Integer.MAX_VALUE / 1_000 ? Integer.MAX_VALUE : delay.toMillis();
    }

    /**
     * Responds to a call with the handler's reply, unless an injected fault prevents that. Returns the reply that was
     * sent, or null if the call has failed or is stalled.
     */
    private <R> @Nullable R send(StreamObserver<R> responseObserver, Supplier<R> handler) {
        if (!admits(responseObserver)) {
            return null;
        }
        try {
            R reply = handler.get();
            if (shouldLose(reply)) {
                responseObserver.onError(refusal(Status.Code.UNAVAILABLE, "REPLY_LOST"));
                return null;
            }
            responseObserver.onNext(reply);
            return reply;
        } catch (StatusRuntimeException e) {
            responseObserver.onError(e);
            return null;
        }
    }
}
