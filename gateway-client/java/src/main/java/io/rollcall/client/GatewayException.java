package io.rollcall.client;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown when the gateway refused a call or was unreachable. The message never contains credentials. */
public final class GatewayException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final String code;
    private final @Nullable String reason;
    private final @Nullable Duration retryAfter;
    private final boolean isTransient;

    /** Creates an exception whose accessors return these values, for example in a test of error handling. */
    public GatewayException(
            String message,
            @Nullable Throwable cause,
            String code,
            @Nullable String reason,
            @Nullable Duration retryAfter,
            boolean isTransient) {
        super(message, cause);
        this.code = code;
        this.reason = reason;
        this.retryAfter = retryAfter;
        this.isTransient = isTransient;
    }

    /** Returns the name of the gRPC status code, such as {@code UNAUTHENTICATED}. */
    public String code() {
        return code;
    }

    /**
     * Returns the machine-readable reason from {@code google.rpc.ErrorInfo}, such as {@code TOKEN_EXPIRED}, or empty if
     * the gateway sent none. If the gateway refused the connection because the certificate or the enrolled identity is
     * revoked, the reason is {@code certificate_revoked}.
     */
    public Optional<String> reason() {
        return Optional.ofNullable(reason);
    }

    /** Returns the retry delay that the gateway requested, if any, capped at one day. */
    public Optional<Duration> retryAfter() {
        return Optional.ofNullable(retryAfter);
    }

    /**
     * Returns whether the failure is temporary, so that the same call may succeed later even if the caller changes
     * nothing.
     */
    public boolean isTransient() {
        return isTransient;
    }

    /** Serializes a copy without the cause, because gRPC's exceptions are not serializable. */
    private Object writeReplace() {
        GatewayException copy =
                new GatewayException(String.valueOf(getMessage()), null, code, reason, retryAfter, isTransient);
        copy.setStackTrace(getStackTrace());
        return copy;
    }

    /** Returns whether the {@link #reason} is present and has this value. */
    public boolean hasReason(String other) {
        return other.equals(reason);
    }
}
