package io.rollcall.client;

import java.time.Duration;

/**
 * Receives the events of {@link Enrollment#keepRenewed}, one at a time, on a background thread.
 *
 * <p><b>Not API.</b> This type is public only for Rollcall's command line, and may change in any release.
 */
public interface RenewalListener {

    /** Called when the directory has new credentials, regardless of which process renewed them. */
    void renewed(EnrollmentState state);

    /** Called after each failed renewal. The previous credentials stay in place. */
    default void failed(CredentialsException cause, Duration retryDelay) {}
}
