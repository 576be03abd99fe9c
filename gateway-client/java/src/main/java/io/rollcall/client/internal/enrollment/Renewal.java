package io.rollcall.client.internal.enrollment;

/**
 * The background renewal that {@link Enrollment#keepRenewed} has started.
 */
public interface Renewal extends AutoCloseable {

    /** Stops renewing, and cancels a request in progress. The files stay in place. Never throws. */
    @Override
    void close();
}
