package io.rollcall.client.internal.enrollment;

import io.rollcall.client.CredentialsException;
import java.time.Duration;

/**
 * Receives the events of {@link Enrollment#keepRenewed}, one at a time, on a background thread.
 */
public interface RenewalListener {

    /** Called when the directory has new credentials, regardless of which process renewed them. */
    void renewed(EnrollmentState state);

    /** Called after each failed renewal. The previous credentials stay in place. */
    default void failed(CredentialsException cause, Duration retryDelay) {}
}
