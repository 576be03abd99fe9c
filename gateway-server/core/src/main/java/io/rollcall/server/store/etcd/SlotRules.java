package io.rollcall.server.store.etcd;

import java.time.Duration;

/**
 * How gateways divide the right to decide among themselves. The same for all that share a store.
 *
 * @param slots among which the namespaces are divided
 * @param ttl the silence after which others take over from a gateway; whole seconds
 * @param grace for how much longer than that a gateway acknowledges heartbeats which etcd does not answer
 * @param beforeAShare how long a gateway must have run before others hand over to it: one that keeps failing would move slots
 *     to and fro
 */
public record SlotRules(int slots, Duration ttl, Duration grace, Duration beforeAShare) {
    private static final int SLOTS = 64;
    private static final int LEASES_BEFORE_A_SHARE = 6;

    /** Returns the rules of gateways with these settings. */
    public static SlotRules of(Duration ttl, Duration grace) {
        return new SlotRules(SLOTS, ttl, grace, ttl.multipliedBy(LEASES_BEFORE_A_SHARE));
    }

    /** Returns for how long after its last answered sign of life a gateway may acknowledge heartbeats. */
    Duration longestCover() {
        return ttl.plus(grace);
    }
}
