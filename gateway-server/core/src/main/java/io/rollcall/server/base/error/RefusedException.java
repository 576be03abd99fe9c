package io.rollcall.server.base.error;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a call is refused. It has no stack trace, because a refusal is an expected response and not a bug. The
 * exception is independent of the protocol; {@link RefusalStatus} translates it to gRPC.
 */
public final class RefusedException extends RuntimeException {
    /**
     * The retry delay for a call that is refused for lack of memory. A later retry can succeed, because memory is freed
     * as clients read their replies and as stalled connections are closed.
     */
    private static final Duration OUT_OF_MEMORY_RETRY_DELAY = Duration.ofSeconds(5);

    private final transient Refusal refusal;
    private final transient @Nullable Duration retryAfter;
    private final transient @Nullable Diagnosis diagnosis;

    /**
     * The specific cause behind a general refusal, such as why a credential counts as revoked. It is written to the
     * audit log, but not sent to the caller.
     *
     * @param cause the specific reason, such as {@code CERTIFICATE_BLOCKED}. Use the reason with which authentication
     *     would fail if the caller presented the same certificate or token on a new connection.
     */
    public record Diagnosis(Enum<?> cause, String detail) {}

    RefusedException(Refusal refusal, String message) {
        this(refusal, message, null, null);
    }

    private RefusedException(
            Refusal refusal, @Nullable String message, @Nullable Duration retryAfter, @Nullable Diagnosis diagnosis) {
        super(message, null, false, false);
        this.refusal = refusal;
        this.retryAfter = retryAfter;
        this.diagnosis = diagnosis;
    }

    /** Returns the refusal for a call that fails because off-heap memory is exhausted. */
    public static RefusedException noMemory() {
        return Refusal.OUT_OF_MEMORY
                .because("the gateway has no memory left for this call; try again later")
                .retryAfter(OUT_OF_MEMORY_RETRY_DELAY);
    }

    /** Returns the refusal for the open calls and connections of a namespace that the gateway has stopped serving. */
    public static RefusedException namespaceNotServed() {
        return Refusal.CREDENTIAL_REVOKED
                .because("this namespace is no longer served")
                .diagnosedAs(Cause.NAMESPACE_UNKNOWN, "");
    }

    /**
     * Returns the refusal for the callers of a namespace whose stored data cannot be read (D3). It is transient,
     * because a node that took it for a revocation would stop, although its cluster may be healthy.
     */
    public static RefusedException namespaceDamaged() {
        return Refusal.STORE_UNAVAILABLE.because("the namespace's stored data is damaged; keep the node running,"
                + " and contact the gateway's administrator");
    }

    /** Returns the refusal for a call whose client certificate was revoked, blocked or replaced. */
    public static RefusedException certificateRevoked() {
        return Refusal.CREDENTIAL_REVOKED.because(
                "this connection's certificate is no longer accepted; get a new certificate");
    }

    /**
     * Returns the refusal that a gateway sends when it has lost contact with etcd, and knows that another gateway has a
     * change that it lacks (R2).
     */
    public static RefusedException gatewayBehind() {
        return Refusal.GATEWAY_BEHIND.because(
                "this gateway has lost contact with etcd, and another gateway has newer state; use another gateway");
    }

    /**
     * The cause that the audit log shows when the gateway closes a connection because it no longer serves the
     * connection's namespace. If the client connects again, its handshake fails with
     * {@code HandshakeFailure.Reason.NAMESPACE_UNKNOWN}. This constant has the same name, so that the audit log shows
     * the same cause for the closed connection and the failed handshake.
     */
    private enum Cause {
        NAMESPACE_UNKNOWN
    }

    /** Returns the same refusal with a retry delay for the caller. */
    public RefusedException retryAfter(Duration delay) {
        return new RefusedException(refusal, getMessage(), delay, diagnosis);
    }

    /** Returns the same refusal with a {@link Diagnosis}. */
    public RefusedException diagnosedAs(Enum<?> cause, @Nullable String detail) {
        return new RefusedException(
                refusal, getMessage(), retryAfter, new Diagnosis(cause, detail == null ? "" : detail));
    }

    public Optional<Diagnosis> diagnosis() {
        return Optional.ofNullable(diagnosis);
    }

    /** Returns the retry delay, or empty if there is none. */
    public Optional<Duration> retryDelay() {
        return Optional.ofNullable(retryAfter);
    }

    public Refusal refusal() {
        return refusal;
    }
}
