package io.rollcall.client.internal.connection;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.rollcall.client.GatewayException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Creates a {@link GatewayException} from gRPC's errors, and classifies it for retries. */
public final class Failures {
    private static final Set<Status.Code> TRANSIENT = Set.of(
            Status.Code.UNAVAILABLE,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.ABORTED);
    private static final Set<Status.Code> PERMANENT = Set.of(
            Status.Code.UNAUTHENTICATED,
            Status.Code.PERMISSION_DENIED,
            Status.Code.INVALID_ARGUMENT,
            Status.Code.UNIMPLEMENTED);
    public static final String REVOKED = "certificate_revoked";

    /** The reason of a failure after which an ephemeral node can register again only as a new node. */
    public static final String MUST_RESTART = "not_enrolled";

    private static final long MAX_RETRY_SECONDS = Duration.ofDays(1).toSeconds();

    private Failures() {}

    /** Creates an exception for a failure that the client detected locally. */
    public static GatewayException from(Status status) {
        return of(status.asRuntimeException(), "", Optional.empty());
    }

    /** Creates an exception for a failed call to the given address. */
    public static GatewayException of(StatusRuntimeException e, Target target, Optional<ConnectionFault> fault) {
        return of(e, "gateway " + target + ": ", fault);
    }

    private static GatewayException of(StatusRuntimeException e, String gateway, Optional<ConnectionFault> fault) {
        Status status = e.getStatus();
        String reason = fault.map(ConnectionFault::reason).or(() -> reasonOf(e)).orElse(null);
        Duration retryAfter = detail(e, RetryInfo.class)
                .map(RetryInfo::getRetryDelay)
                .map(Failures::bounded)
                .orElse(null);
        String message = fault.map(ConnectionFault::message)
                .orElseGet(() -> gateway
                        + status.getCode()
                        + (reason == null ? "" : " (" + reason + ")")
                        + formatDescription(status));
        boolean isTransient = fault.map(ConnectionFault::isTransient).orElse(TRANSIENT.contains(status.getCode()));
        return new GatewayException(message, e, status.getCode().name(), reason, retryAfter, isTransient);
    }

    /**
     * Returns the reason from the error's {@code ErrorInfo} detail. The detail is present only if the gateway refused
     * the call, and not if the call failed in transit.
     */
    static Optional<String> reasonOf(StatusRuntimeException refusal) {
        return detail(refusal, ErrorInfo.class).map(ErrorInfo::getReason);
    }

    /**
     * Clamps a retry delay from the gateway to between zero and one day, so that an extreme value cannot cause an
     * overflow or make a session sleep forever.
     */
    private static Duration bounded(com.google.protobuf.Duration delay) {
        long seconds = Math.clamp(delay.getSeconds(), 0, MAX_RETRY_SECONDS);
        return Duration.ofSeconds(seconds, Math.max(0, delay.getNanos()));
    }

    /**
     * Combines the failures at two addresses. The result has both messages, so that an outage of one gateway does not
     * hide why another refused the node. Its other properties are those of {@link #preferredForRetry}.
     */
    static GatewayException combine(GatewayException first, GatewayException second) {
        GatewayException best = preferredForRetry(first, second);
        String message = String.valueOf(first.getMessage());
        if (!message.contains(String.valueOf(second.getMessage()))) {
            message += "; " + second.getMessage();
        }
        return new GatewayException(
                message,
                best.getCause(),
                best.code(),
                best.reason().orElse(null),
                best.retryAfter().orElse(null),
                best.isTransient());
    }

    /**
     * Chooses which of two failures to report after a call has failed at several addresses. The order of preference is:
     *
     * <ol>
     *   <li>a revocation;
     *   <li>a transient failure, because a retry at that gateway may succeed;
     *   <li>the failure with the longer retry delay;
     *   <li>a timeout, because the caller must know that a write may have been applied.
     * </ol>
     */
    private static GatewayException preferredForRetry(GatewayException first, GatewayException second) {
        if (first.hasReason(REVOKED) || second.hasReason(REVOKED)) { // A revocation holds at every gateway.
            return first.hasReason(REVOKED) ? first : second;
        }
        if (first.isTransient() != second.isTransient()) {
            return first.isTransient() ? first : second;
        }
        int byDelay = retryAfterOrZero(first).compareTo(retryAfterOrZero(second));
        return byDelay > 0 || (byDelay == 0 && hasCode(first, Status.Code.DEADLINE_EXCEEDED)) ? first : second;
    }

    /** Returns the delay that the gateway requested, or zero. */
    public static Duration retryAfterOrZero(GatewayException failure) {
        return failure.retryAfter().orElse(Duration.ZERO);
    }

    /**
     * Returns whether retries will keep failing until someone changes the credential files, the gateway address or the
     * gateway's configuration.
     */
    public static boolean needsIntervention(GatewayException failure) {
        Status.Code code = Status.Code.valueOf(failure.code());
        return !failure.isTransient()
                && (PERMANENT.contains(code)
                        || code == Status.Code.UNAVAILABLE
                        || failure.hasReason("EPOCH_UNKNOWN")
                        || failure.hasReason("RUN_CONFLICT"));
    }

    /** Returns whether the gateway refused a registration because of the node's address, capabilities or metadata. */
    public static boolean refusesDescription(GatewayException failure) {
        return hasCode(failure, Status.Code.INVALID_ARGUMENT)
                || failure.hasReason("TOO_MUCH_METADATA")
                || failure.hasReason("MEMORY_BUDGET_EXHAUSTED");
    }

    /**
     * Returns whether the gateway refused credentials that the client renews automatically, so that a retry may
     * succeed.
     */
    static boolean mayBeFixedByRenewal(GatewayException failure) {
        return failure.isTransient()
                && failure.getCause() instanceof StatusRuntimeException e
                && ConnectionFault.refusesCredentials(e);
    }

    /**
     * Returns whether the gateway refused the call because it lacks changes that this client or another gateway has
     * already seen.
     */
    static boolean isBehind(GatewayException failure) {
        return failure.hasReason("GATEWAY_BEHIND");
    }

    public static boolean hasCode(GatewayException failure, Status.Code code) {
        return failure.code().equals(code.name());
    }

    /**
     * Formats the status description so that it can be appended to the exception message. Only the first line is kept,
     * because Netty adds a dump of its pipeline on later lines. The result also includes the root cause's message,
     * because gRPC's own description is often just "io exception".
     */
    private static String formatDescription(Status status) {
        String description = Optional.ofNullable(status.getDescription()).orElse("");
        List<Throwable> causes = ConnectionFault.causes(status.getCause());
        String rootMessage = causes.isEmpty() ? null : causes.getLast().getMessage();
        String first = description.lines().findFirst().orElse("");
        if (rootMessage == null || description.contains(rootMessage)) {
            return first.isEmpty() ? "" : ": " + first;
        }
        return ": " + (first.isEmpty() ? "" : first + ": ")
                + rootMessage.lines().findFirst().orElse("");
    }

    private static <T extends Message> Optional<T> detail(StatusRuntimeException e, Class<T> type) {
        try {
            com.google.rpc.Status status = StatusProto.fromThrowable(e);
            for (Any any : status == null ? List.<Any>of() : status.getDetailsList()) {
                if (any.is(type)) {
                    return Optional.of(any.unpack(type));
                }
            }
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            return Optional.empty(); // Ignore malformed details. The code and message suffice.
        }
        return Optional.empty();
    }
}
