package io.rollcall.server.registry;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * This gateway's right to change a namespace in a store that several gateways share. Only one gateway owns a namespace
 * at a time, and the others are standbys. Thread-safe.
 *
 * <p>A gateway may lose ownership without noticing immediately. To make this safe, the owner acknowledges heartbeats
 * only until a deadline. The next owner extends all node leases by an extra time, called the {@link #credit}, which
 * covers the period up to that deadline. The order of events is:
 *
 * <ol>
 *   <li>The new owner takes over. The previous owner may still be acknowledging heartbeats.
 *   <li>The previous owner stops acknowledging heartbeats, at the latest when the credit has elapsed.
 *   <li>The new owner may start to expire nodes once the credit and then one node timeout have elapsed.
 * </ol>
 */
public interface Ownership {
    /** The permanent ownership held by a gateway that does not share its store with other gateways. */
    Ownership PERMANENT = new Ownership() {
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
        public boolean hasLatestState() {
            return true;
        }
    };

    /** Returns a sequence number that increases with every change of owner, or 0 if the store is not shared. */
    long number();

    /**
     * Returns the extra time added to every lease after a takeover, because the previous owner may still be
     * acknowledging heartbeats (T1).
     */
    Duration credit();

    /**
     * Returns whether this gateway's ownership is still valid at the given monotonic time. If so, the gateway may
     * acknowledge a heartbeat that arrived at that time. Never blocks.
     */
    boolean covers(long nanos);

    /**
     * Checks with the store that this gateway is still the owner. The gateway must do this before it tells a node that
     * its session has ended. If another gateway has taken over, this gateway's state may be outdated, and the session
     * may in fact be live.
     *
     * @return a future that completes if this gateway is the owner, and otherwise fails with a
     *     {@link io.rollcall.server.base.error.RefusedException}
     */
    CompletableFuture<Void> confirm();

    /**
     * Returns true if this gateway's state is certain to be at least as new as any state that another gateway has
     * served. With a shared store, even the owner can be behind, because other gateways may see a commit before the
     * owner learns that the commit succeeded.
     */
    boolean hasLatestState();
}
