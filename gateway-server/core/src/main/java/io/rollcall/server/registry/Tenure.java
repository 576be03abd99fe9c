package io.rollcall.server.registry;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * What allows this gateway to decide for a namespace, where several gateways share a store. One of them decides at a time;
 * the others are standbys. Thread-safe.
 *
 * <p>A gateway that has lost its tenure may not know it yet. So it acknowledges no heartbeat that its successor could miss:
 *
 * <pre>
 *   this gateway   ──── acknowledges until ────┤
 *   successor                  begins ├── credit ──┼── node timeout ──▶ first expiry
 * </pre>
 */
public interface Tenure {
    /** That of a store which one gateway uses alone. */
    Tenure FOREVER = new Tenure() {
        @Override
        public long number() {
            return 0;
        }

        @Override
        public Duration credit() {
            return Duration.ZERO;
        }

        @Override
        public boolean covers(long nanos) {
            return true;
        }

        @Override
        public CompletableFuture<Void> confirm() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public boolean knowsNewest() {
            return true;
        }
    };

    /** Returns its number, which is higher than those of all tenures before; 0: the gateway has the store to itself. */
    long number();

    /** Returns how much longer than its full time each lease runs at first: another gateway may have heard its node (T1). */
    Duration credit();

    /** Returns whether a heartbeat that arrived at that time may be acknowledged. Never waits. */
    boolean covers(long nanos);

    /**
     * Asks the store whether this gateway still decides. Needed before a session is reported as ended, since another
     * gateway may know better.
     *
     * @return completes when it does, and fails with a {@link io.rollcall.server.failure.RefusedException} otherwise
     */
    CompletableFuture<Void> confirm();

    /**
     * Returns whether no other gateway can have shown a later state than this one's. Where they share a store, they may see a
     * commit before this gateway knows that it took effect.
     */
    boolean knowsNewest();
}
