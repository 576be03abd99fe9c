package io.rollcall.server.base.error;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.time.Duration;
import java.util.Optional;

/**
 * Converts between refusals and their gRPC form: a status with a message, a {@code google.rpc.ErrorInfo} and an
 * optional retry delay.
 */
public final class RefusalStatus {
    private static final String DOMAIN = "rollcall.io";

    /**
     * The trailer that carries the retry delay in decimal milliseconds (gRFC A6). The built-in retry support of gRPC
     * libraries, such as grpc-js 1.14, uses this trailer and ignores {@code RetryInfo}.
     */
    static final Metadata.Key<String> PUSHBACK =
            Metadata.Key.of("grpc-retry-pushback-ms", Metadata.ASCII_STRING_MARSHALLER);

    private RefusalStatus() {}

    /**
     * Returns the gRPC status code of a refusal. Each {@link Refusal.Code} maps to the gRPC code with the same name.
     */
    public static Status.Code code(Refusal refusal) {
        return Status.Code.valueOf(refusal.code().name());
    }

    /** Closes a call with the status and trailers of a refusal. */
    public static void close(ServerCall<?, ?> call, RefusedException refused) {
        call.close(status(refused).withCause(refused), trailers(refused));
    }

    /**
     * Returns an exception with the status and trailers of a refusal. A retry delay is included twice: as
     * {@code RetryInfo} and in the {@link #PUSHBACK} trailer. If the refusal has no delay, that trailer is omitted, so
     * the status code determines whether the client retries. (A negative pushback value would mean "do not retry".)
     */
    public static StatusRuntimeException of(RefusedException refused) {
        ErrorInfo info = ErrorInfo.newBuilder()
                .setReason(refused.refusal().name())
                .setDomain(DOMAIN)
                .build();
        com.google.rpc.Status.Builder status = com.google.rpc.Status.newBuilder()
                .setCode(code(refused.refusal()).value())
                .setMessage(refused.getMessage())
                .addDetails(Any.pack(info));
        Metadata pushback = new Metadata();
        refused.retryDelay().ifPresent(delay -> {
            status.addDetails(Any.pack(RetryInfo.newBuilder()
                    .setRetryDelay(com.google.protobuf.Duration.newBuilder()
                            .setSeconds(delay.getSeconds())
                            .setNanos(delay.getNano()))
                    .build()));
            pushback.put(PUSHBACK, Long.toString(pushbackMillis(delay)));
        });
        return StatusProto.toStatusRuntimeException(status.build(), pushback);
    }

    /** Parses a refusal that another gateway sent. Returns empty if the status is not a known refusal. */
    public static Optional<RefusedException> refusal(Status status, Metadata trailers) {
        com.google.rpc.Status sent = StatusProto.fromStatusAndTrailers(status, trailers);
        Optional<Refusal> refusal = detail(sent, ErrorInfo.class)
                .filter(info -> info.getDomain().equals(DOMAIN))
                .flatMap(info -> Refusal.named(info.getReason()));
        Optional<Duration> delay = detail(sent, RetryInfo.class)
                .map(RetryInfo::getRetryDelay)
                .map(retryDelay -> Duration.ofSeconds(retryDelay.getSeconds(), retryDelay.getNanos()));
        return refusal.map(it -> it.because(sent.getMessage()))
                .map(refused -> delay.map(refused::retryAfter).orElse(refused));
    }

    private static <M extends Message> Optional<M> detail(com.google.rpc.Status status, Class<M> type) {
        for (Any detail : status.getDetailsList()) {
            if (detail.is(type)) {
                try {
                    return Optional.of(detail.unpack(type));
                } catch (InvalidProtocolBufferException _) {
                    return Optional.empty(); // an unparsable detail is treated as absent
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Converts a retry delay to milliseconds for the pushback trailer. The value is rounded up so that the client does
     * not retry too early, and is capped because clients parse it as an int32.
     */
    private static long pushbackMillis(Duration delay) {
        if (delay.isNegative()) {
            return 0;
        }
        long seconds = Math.min(delay.getSeconds(), Integer.MAX_VALUE);
        return Math.min(seconds * 1_000 + (delay.getNano() + 999_999) / 1_000_000, Integer.MAX_VALUE);
    }

    /** Returns the gRPC status of a refusal. Use {@link #trailers} to get the refusal's trailers. */
    static Status status(RefusedException refused) {
        return code(refused.refusal()).toStatus().withDescription(refused.getMessage());
    }

    /** Returns the trailers that carry the {@code google.rpc.ErrorInfo} and the retry delay. */
    static Metadata trailers(RefusedException refused) {
        Metadata trailers = of(refused).getTrailers();
        return trailers == null ? new Metadata() : trailers;
    }
}
