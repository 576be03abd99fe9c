package io.rollcall.server.base.threads;

/**
 * Lets a test verify that a long-running task reports its progress to the watchdog. The task runs on the test's own
 * thread.
 */
public final class WatchedThread {
    private final ThreadHeartbeat heartbeat = new ThreadHeartbeat("test");

    /**
     * Runs {@code work} on the calling thread, and returns whether it reported progress to the watchdog at least once.
     */
    public boolean reportsProgressDuring(Runnable work) {
        heartbeat.beat();
        heartbeat.tick();
        work.run();
        heartbeat.tick();
        return heartbeat.stalledTicks() == 0;
    }
}
