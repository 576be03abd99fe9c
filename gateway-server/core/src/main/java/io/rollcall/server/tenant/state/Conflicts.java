package io.rollcall.server.tenant.state;

import io.rollcall.server.store.records.WriteConflictException;
import java.io.IOException;

/**
 * Retries a read-modify-write of stored records if another request has changed them first. That request usually runs at
 * another gateway.
 */
public final class Conflicts {
    private static final int MAX_ATTEMPTS = 10;

    private Conflicts() {}

    /**
     * One attempt, which reads the cached records, decides, and writes. A write that loses a race refreshes its records
     * in the cache, so the next attempt sees the winner's change.
     */
    @FunctionalInterface
    public interface Attempt<T, E extends Exception> {
        T run() throws IOException, E;
    }

    /** @throws WriteConflictException if the last attempt has lost its race too */
    public static <T, E extends Exception> T retry(Attempt<T, E> attempt) throws IOException, E {
        for (int count = 1; ; count++) {
            try {
                return attempt.run();
            } catch (WriteConflictException e) {
                if (count == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}
