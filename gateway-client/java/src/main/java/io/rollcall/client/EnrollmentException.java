package io.rollcall.client;

import io.rollcall.text.Printable;
import org.jspecify.annotations.Nullable;

/** Thrown when an enrollment or a renewal fails. The message is one printable line, and contains no secret. */
public final class EnrollmentException extends CredentialsException {
    private static final long serialVersionUID = 1;

    private final String reason;
    private final boolean isTransient;

    /** Creates an exception whose accessors return these values. */
    public EnrollmentException(String reason, boolean isTransient, String message, @Nullable Throwable cause) {
        super(Printable.line(message), cause);
        this.reason = reason;
        this.isTransient = isTransient;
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
