package io.rollcall.server.store.etcd;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.server.access.transport.EtcdTransport;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;

/**
 * Thrown when a call to etcd fails. A failed write may have taken effect anyway, depending on the error:
 *
 * <ul>
 * <li>The write had no effect if the request was invalid or too large, named an unknown lease, or had bad credentials
 *     or no permission. etcd checks for these errors before it changes a key.
 * <li>The write had no effect if the error is "too many requests". etcd returns this error before it proposes the write
 *     to Raft.
 * <li>The write may have taken effect if the error is "database space exceeded" (NOSPACE). etcd applies the write that
 *     exceeds its quota, and then reports that write as failed. It refuses later writes.
 * <li>The write may have taken effect, or may still do so later, after a timeout, a missing leader, a lost connection,
 *     or any error from a proxy or from gRPC. The write may be in the Raft log or on its way there.
 * </ul>
 *
 * <p>Sources, in etcd 3.4.23 and 3.5.16: {@code quotaApplierV3} and {@code applierV3Capped} in {@code apply.go},
 * {@code processInternalRaftRequestOnce} in {@code v3_server.go}, and the codes in {@code rpctypes/error.go}.
 */
public final class EtcdException extends IOException {

    /**
     * The prefix of etcd's own error messages. The status code alone does not show that an error came from etcd,
     * because proxies and gRPC use the same codes with other meanings.
     */
    private static final String FROM_ETCD = "etcdserver: ";

    private static final String NO_SPACE = FROM_ETCD + "mvcc: database space exceeded";
    private static final String OVERLOADED = FROM_ETCD + "too many requests";
    private static final String LEADER_CHANGED = FROM_ETCD + "leader changed";
    private static final String OVERSIZED = "grpc: received message larger than max";

    private static final Set<Status.Code> REFUSALS = EnumSet.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.PERMISSION_DENIED,
            Status.Code.UNAUTHENTICATED,
            Status.Code.OUT_OF_RANGE,
            Status.Code.NOT_FOUND);

    /**
     * The status codes that indicate a server that is not etcd, or a proxy that denies access. Retrying does not help
     * in either case.
     */
    private static final Set<Status.Code> MISCONFIGURATIONS =
            EnumSet.of(Status.Code.UNIMPLEMENTED, Status.Code.PERMISSION_DENIED, Status.Code.UNAUTHENTICATED);

    private enum Effect {
        NONE,
        POSSIBLE,
        POSSIBLE_EVEN_LATER
    }

    private final Effect effect;

    /**
     * @param message a description for the operator
     * @param isDefinite true if the call definitely had no effect, or false if it may still take effect
     */
    public EtcdException(String message, boolean isDefinite, Throwable cause) {
        this(message, isDefinite ? Effect.NONE : Effect.POSSIBLE_EVEN_LATER, cause);
    }

    private EtcdException(String message, Effect effect, Throwable cause) {
        super(message, cause);
        this.effect = effect;
    }

    /** Classifies the failure of a gRPC call. */
    public static EtcdException of(StatusRuntimeException failure) {
        Status status = failure.getStatus();
        // For a failed connection, gRPC's description is only "io exception", and the cause has the reason.
        String description = status.getDescription() == null ? "" : " " + status.getDescription();
        String reason = status.getCause() == null
                ? ""
                : " (" + Throwables.getRootCause(failure).getMessage() + ")";
        return new EtcdException("etcd: " + status.getCode() + description + reason, effectOf(status), failure);
    }

    private static Effect effectOf(Status status) {
        String description = Objects.requireNonNullElse(status.getDescription(), "");
        if (description.equals(NO_SPACE)) {
            return Effect.POSSIBLE;
        }
        boolean isRefusal = (description.startsWith(FROM_ETCD) && REFUSALS.contains(status.getCode()))
                || description.equals(OVERLOADED)
                || description.startsWith(OVERSIZED);
        return isRefusal ? Effect.NONE : Effect.POSSIBLE_EVEN_LATER;
    }

    /** Returns true if the call definitely had no effect. */
    public boolean isDefinite() {
        return effect == Effect.NONE;
    }

    /**
     * Returns true if the failed call may still take effect in the future. If this method returns false, the outcome is
     * final, and reading the affected keys shows whether the call had an effect.
     */
    boolean mayBeInFlight() {
        return effect == Effect.POSSIBLE_EVEN_LATER;
    }

    /** Returns true if etcd has reached its storage quota. The call may have taken effect anyway. */
    public boolean isNoSpace() {
        return effect == Effect.POSSIBLE;
    }

    /** Returns true if etcd itself has refused the call, because the gateway's user lacks a permission. */
    boolean isDenied() {
        return isDefinite() && hasCode(Status.Code.PERMISSION_DENIED);
    }

    /** Returns true if the call may succeed later without a change to the configuration, or to etcd's data. */
    public boolean isTemporary() {
        if (isDefinite()) {
            // An authentication error can be temporary, because etcd forgets its auth tokens when it restarts. A new
            // login then succeeds.
            return hasCode(Status.Code.UNAUTHENTICATED) || hasDescription(OVERLOADED);
        }
        return mayBeInFlight()
                && MISCONFIGURATIONS.stream().noneMatch(this::hasCode)
                && !EtcdTransport.isTlsRejection(this);
    }

    /**
     * Returns true if the next call should go to another etcd member. The error "leader changed" needs no failover,
     * because it shows that the current member responds and has a leader. A failover could even select the previous
     * leader, which may be hung.
     */
    boolean needsFailover() {
        return mayBeInFlight() && !hasDescription(LEADER_CHANGED);
    }

    private boolean hasDescription(String description) {
        return getCause() instanceof StatusRuntimeException failure
                && description.equals(failure.getStatus().getDescription());
    }

    /** Returns the same error with another description. */
    EtcdException withMessage(String message) {
        return new EtcdException(message, effect, Objects.requireNonNull(getCause()));
    }

    boolean hasCode(Status.Code code) {
        return getCause() instanceof StatusRuntimeException failure
                && failure.getStatus().getCode() == code;
    }
}
