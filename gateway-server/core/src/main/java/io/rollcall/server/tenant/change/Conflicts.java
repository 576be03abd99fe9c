package io.rollcall.server.tenant.change;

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
     * One attempt at a read-modify-write. It reads records from the cache, computes a change and writes it. If the
     * write fails because another request has changed those records first, they are reloaded into the cache, so the
     * next attempt sees the other request's change.
     */
    @FunctionalInterface
    public interface Attempt<T, E extends Exception> {
        T run() throws IOException, E;
    }

    /**
     * Runs the attempt, and repeats it after a write conflict, up to ten attempts in total.
     *
     * @throws WriteConflictException if the last attempt also conflicts with another write
     */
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
