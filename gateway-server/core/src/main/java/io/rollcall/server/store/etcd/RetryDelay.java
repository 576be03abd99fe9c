package io.rollcall.server.store.etcd;

/** The delay between attempts to read from etcd. */
final class RetryDelay {
    private static final long SECOND_MILLIS = 1_000;

    private RetryDelay() {}

    /** Sleeps for one second, or until the thread is interrupted. */
    static void sleepOneSecond() {
        try {
            Thread.sleep(SECOND_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
