package io.rollcall.client;

/**
 * The background renewal that {@link Enrollment#keepRenewed} has started.
 *
 * <p><b>Not API.</b> This type is public only for Rollcall's command line, and may change in any release.
 */
public interface Renewal extends AutoCloseable {

    /** Stops renewing, and cancels a request in progress. The files stay in place. Never throws. */
    @Override
    void close();
}
