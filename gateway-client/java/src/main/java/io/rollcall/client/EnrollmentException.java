package io.rollcall.client;

import io.rollcall.text.Printable;
import org.jspecify.annotations.Nullable;

/** Thrown when an enrollment or a renewal fails. The message is one printable line, and contains no secret. */
public final class EnrollmentException extends CredentialsException {
    private static final long serialVersionUID = 1;

    static final String UNREACHABLE = "unreachable";
    static final String WRONG_PORT = "wrong_port";
    static final String UNTRUSTED_SERVER = "untrusted_server";
    static final String WRONG_HOST_NAME = "wrong_host_name";
    static final String CLOCK_SKEW = "clock_skew";
    static final String INVALID_REPLY = "invalid_reply";
    static final String DIRECTORY_IN_USE = "directory_in_use";
    static final String DIRECTORY_UNWRITABLE = "directory_unwritable";

    private final String reason;
    private final boolean isTransient;

    EnrollmentException(String reason, boolean isTransient, String message, @Nullable Throwable cause) {
        super(Printable.line(message), cause);
        this.reason = reason;
        this.isTransient = isTransient;
    }

    /** Creates an exception for a failure that persists until someone fixes its cause. */
    static EnrollmentException permanent(String reason, String message) {
        return new EnrollmentException(reason, false, message, null);
    }

    /** Creates a transient exception, because many machines set their clock only after they have booted. */
    static EnrollmentException clockSkew(String message) {
        return new EnrollmentException(CLOCK_SKEW, true, message, null);
    }

    /**
     * Returns the machine-readable cause. This is an error code of the enrollment protocol, such as
     * {@code join_token_expired} or {@code clock_skew}, or one of the causes that the client detects:
     * {@code unreachable}, {@code wrong_port}, {@code untrusted_server}, {@code wrong_host_name},
     * {@code invalid_reply}, {@code directory_in_use} and {@code directory_unwritable}.
     */
    public String reason() {
        return reason;
    }

    /** Returns whether a retry may succeed: the gateways were unavailable or overloaded, or a clock is wrong. */
    public boolean isTransient() {
        return isTransient;
    }
}
