package io.rollcall.server.access.https.limits;

import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;
import java.time.Duration;

/**
 * Thrown when a caller has reached a limit, such as its share of a {@link FairPool}. The status is 429 if the user or
 * the tenant has reached its own limit, and 503 if a pool as a whole is too full. The request must have changed
 * nothing, because clients repeat it.
 */
public class LimitExceededException extends HttpResponseException {
    private final Duration retryAfter;

    /** Creates an exception for a limit whose end cannot be predicted. */
    protected LimitExceededException(HttpStatus status, String message) {
        this(status, message, Duration.ofSeconds(10));
    }

    public LimitExceededException(HttpStatus status, String message, Duration retryAfter) {
        super(status.getCode(), message);
        this.retryAfter = retryAfter;
    }

    /** Returns the value of the response's {@code Retry-After} header: whole seconds, rounded up, and at least 1. */
    public String retryAfterHeader() {
        return Long.toString(Math.max(1, retryAfter.plusNanos(999_999_999).toSeconds()));
    }
}
