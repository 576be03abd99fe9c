package io.rollcall.server.store.etcd;

/** Waits between two attempts to read etcd. */
final class Pauses {
    private static final long SECOND_MILLIS = 1_000;

    private Pauses() {}

    /** Waits for a second; for less, if the thread is to end. */
    static void second() {
        try {
            Thread.sleep(SECOND_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
