package io.rollcall.server.registry;

import io.rollcall.server.base.threads.SharedExecutors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Reports whether this gateway's copy of the shared state is up to date (R2). That state consists of the registry and
 * the other records, such as accounts and blocked certificates. A copy is in one of three conditions:
 *
 * <ul>
 * <li><b>Current:</b> the store has confirmed the copy within the last few seconds.
 * <li><b>Stale:</b> there is no recent confirmation. The gateway keeps serving, and reports the {@link #age}.
 * <li><b>Behind:</b> the copy is stale, and a peer has a change that the copy lacks. That change may have revoked a
 *     credential (I2), so the gateway refuses to serve.
 * </ul>
 *
 * <p>The methods are thread-safe, never block, and are cheap enough to call for every request.
 */
public interface Freshness {
    /** The freshness of a store that no other gateway changes. */
    Freshness ALWAYS_CURRENT = new Freshness() {
        @Override
        public Duration age() {
            return Duration.ZERO;
        }

        @Override
        public boolean isBehind() {
            return false;
        }
    };

    /** Returns the time since the copy was last known to be up to date, or zero while the copy is current. */
    Duration age();

    /** Returns whether the copy is stale and is known to lack a change. */
    boolean isBehind();

    /**
     * Returns a future that completes with true once the copy has every change that was committed before this call, or
     * with false if that takes more than a few seconds.
     */
    default CompletableFuture<Boolean> catchUp() {
        return CompletableFuture.completedFuture(true);
    }

    /**
     * Runs a task periodically, so that the task can notice when this gateway's copy of the state becomes stale or
     * current again. Does nothing at a standalone gateway, whose state is always current.
     */
    default void poll(SharedExecutors threads, Runnable task, Duration interval) {
        if (this != ALWAYS_CURRENT) {
            threads.repeat(task, interval);
        }
    }
}
