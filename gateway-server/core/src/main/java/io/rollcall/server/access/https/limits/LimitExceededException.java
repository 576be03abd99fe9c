package io.rollcall.server.access.https.limits;

import io.javalin.http.HttpResponseException;
import io.javalin.http.HttpStatus;

/**
 * Thrown when a caller may not use more of a {@link FairPool}. The status is 429 if the user or the tenant has
 * reached its own limit, and 503 if the pool as a whole is too full.
 */
public class LimitExceededException extends HttpResponseException {
    /** The value of the response's {@code Retry-After} header. */
    public static final String RETRY_AFTER_SECONDS = "10";

    protected LimitExceededException(HttpStatus status, String message) {
        super(status.getCode(), message);
    }
}
