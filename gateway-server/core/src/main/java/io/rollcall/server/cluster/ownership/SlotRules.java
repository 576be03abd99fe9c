package io.rollcall.server.cluster.ownership;

import java.time.Duration;

/**
 * The parameters that govern the ownership of slots. A slot is a group of namespaces that one gateway owns. The
 * parameters must be the same on all gateways that share a store.
 *
 * @param slots the number of slots among which the namespaces are divided
 * @param ttl the TTL of a gateway's etcd lease, after which other gateways take over; a whole number of seconds
 * @param grace the extra time after the TTL during which a gateway keeps acknowledging nodes' heartbeats if etcd is not
 *     responding
 * @param rebalanceDelay how long a gateway must have been running before slots are handed over to it, so that a
 *     crash-looping gateway does not move slots back and forth
 */
public record SlotRules(int slots, Duration ttl, Duration grace, Duration rebalanceDelay) {
    private static final int SLOTS = 64;
    private static final int REBALANCE_DELAY_TTLS = 6;

    /** Returns the rules for the given lease TTL and grace period. */
    public static SlotRules of(Duration ttl, Duration grace) {
        return new SlotRules(SLOTS, ttl, grace, ttl.multipliedBy(REBALANCE_DELAY_TTLS));
    }

    /** Returns how long a gateway may keep acknowledging nodes' heartbeats after it last renewed its etcd lease. */
    public Duration maxAckWindow() {
        return ttl.plus(grace);
    }
}
