package io.rollcall.client.internal.enrollment;

import io.rollcall.client.EnrollmentException;
import io.rollcall.file.OtherUserException;

/**
 * Defines the values of {@link EnrollmentException#reason} for failures that the client detects itself, and creates the
 * exceptions for them.
 */
public final class EnrollmentFailures {
    static final String UNREACHABLE = "unreachable";
    static final String WRONG_PORT = "wrong_port";
    static final String UNTRUSTED_SERVER = "untrusted_server";
    static final String WRONG_HOST_NAME = "wrong_host_name";
    static final String CLOCK_SKEW = "clock_skew";
    static final String INVALID_REPLY = "invalid_reply";
    static final String DIRECTORY_IN_USE = "directory_in_use";
    static final String DIRECTORY_UNWRITABLE = "directory_unwritable";
    static final String KUBERNETES_TOKEN_REFUSED = "kubernetes_token_refused";

    private EnrollmentFailures() {}

    /** Returns whether the gateway has recorded the key as revoked or replaced, so that it never works again. */
    public static boolean locksOut(EnrollmentException failure) {
        return failure.reason().equals("identity_revoked") || failure.reason().equals("key_replaced");
    }

    /** Creates an exception for a failure that persists until someone fixes its cause. */
    static EnrollmentException permanent(String reason, String message) {
        return new EnrollmentException(reason, false, message, null);
    }

    /**
     * Creates the exception for a wrong clock. The failure counts as transient, because many machines set their clock
     * only after booting.
     */
    static EnrollmentException clockSkew(String message) {
        return new EnrollmentException(CLOCK_SKEW, true, message, null);
    }

    static EnrollmentException of(OtherUserException refusal) {
        return new EnrollmentException(DIRECTORY_UNWRITABLE, false, refusal.getMessage(), refusal);
    }
}
