package io.rollcall.server.tenant.enroll;

import java.util.Locale;

/** Thrown when a request for credentials is refused. The client receives the message, which has no secret. */
public final class EnrollmentRefusedException extends Exception {

    /** The error codes of {@code docs/reference/protocol.md#enrollment}. */
    public enum Reason {
        MALFORMED_REQUEST(400),
        CLOCK_SKEW(400),
        JOIN_TOKEN_UNKNOWN(403),
        JOIN_TOKEN_EXPIRED(403),
        JOIN_TOKEN_USED(403),
        JOIN_TOKEN_REVOKED(403),
        KUBERNETES_TOKEN_REFUSED(403),
        NOT_ENROLLED(403),
        KEY_EXPIRED(403),
        KEY_REPLACED(403),
        KEY_IN_USE(409),
        IDENTITY_IN_USE(409),
        IDENTITY_REVOKED(403),
        NO_FREE_NODE_ID(409),
        TOO_MANY_REQUESTS(429),
        WRONG_MASTER_KEY(503),
        UNAVAILABLE(503);

        private final int status;

        Reason(int status) {
            this.status = status;
        }

        /** Returns the HTTP status of the response. */
        public int status() {
            return status;
        }

        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }

        public EnrollmentRefusedException because(String message) {
            return new EnrollmentRefusedException(this, message);
        }
    }

    private final Reason reason;

    /**
     * Creates an exception without a stack trace. Unauthenticated clients can cause many refusals, so each must be
     * cheap.
     */
    private EnrollmentRefusedException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
