package io.rollcall.server.admin.backend;

import io.rollcall.server.admin.ThreadMonitor;
import io.rollcall.server.base.threads.OutOfMemory;
import io.rollcall.server.base.threads.ThreadHeartbeat;

/**
 * Lets the gateway's watchdog monitor the console's live-update thread, and handles out-of-memory errors on console
 * threads.
 */
public final class ConsoleThreads implements ThreadMonitor {
    private final ThreadHeartbeat liveUpdatesHeartbeat = new ThreadHeartbeat("console-live");

    /**
     * Returns the heartbeat of the thread that pushes live updates to browsers. The watchdog monitors this heartbeat to
     * detect that the thread has hung.
     */
    public ThreadHeartbeat threadHeartbeat() {
        return liveUpdatesHeartbeat;
    }

    @Override
    public void heartbeat() {
        liveUpdatesHeartbeat.beat();
    }

    @Override
    public void failed(Throwable thrown) {
        OutOfMemory.exitIfOutOfMemory(thrown);
    }

    @Override
    public void requestFailed(Error error) {
        // exitOrRefuse() exits the process if the heap is exhausted, and returns true if only off-heap memory ran out.
        // The result is ignored here, because the console always responds with HTTP 500.
        OutOfMemory.exitOrRefuse(error);
    }
}
