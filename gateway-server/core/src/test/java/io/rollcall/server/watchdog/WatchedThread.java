package io.rollcall.server.watchdog;

/** The test's own thread, as the watchdog sees it. */
public final class WatchedThread {
    private final CheckIn checkIn = new CheckIn("test");

    /** Returns whether the thread came round during the work, at least once. */
    public boolean comesRoundDuring(Runnable work) {
        checkIn.here();
        checkIn.tick();
        work.run();
        checkIn.tick();
        return checkIn.silentTicks() == 0;
    }
}
