package io.rollcall.server.admin;

/**
 * Reports the health of the console's threads to the gateway. The gateway exits if memory runs out or if a critical
 * console thread dies. These methods do not block, but a call may exit the process instead of returning.
 */
public interface ThreadMonitor {

    /**
     * Called periodically by the thread that pushes updates to open console pages, to show that the thread is not hung.
     */
    void heartbeat();

    /** Called when pushing an update to open console pages fails. The thread that pushes updates keeps running. */
    void failed(Throwable cause);

    /** Called when a request fails with an {@link Error}. The client receives status 500. */
    void requestFailed(Error error);
}
