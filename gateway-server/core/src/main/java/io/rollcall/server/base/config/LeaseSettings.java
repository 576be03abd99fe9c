package io.rollcall.server.base.config;

import io.rollcall.server.base.identity.NamespaceName;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The settings of heartbeats and leases. Thread-safe.
 *
 * @param defaults the gateway-wide timing
 * @param overrides returns the current timing of a namespace that has its own; must not block
 * @param suspectAfter the time without heartbeats after which a node with the default interval is suspected. For other
 *     nodes, it is scaled in proportion to their interval
 * @param streamGrace the time after a broken heartbeat stream within which a node must reconnect to avoid suspicion
 * @param failedRetention how long a failed node stays in the node list
 */
public record LeaseSettings(
        LeaseTiming defaults,
        Function<NamespaceName, Optional<LeaseTiming>> overrides,
        Duration suspectAfter,
        Duration streamGrace,
        Duration failedRetention) {
    /**
     * Returns the namespace's current timing. A session that began before the timing was changed may still have the
     * earlier one.
     */
    public LeaseTiming timing(NamespaceName namespace) {
        return overrides.apply(namespace).orElse(defaults);
    }

    /**
     * Returns the timing for the namespace's legacy clients. They cannot learn a namespace's heartbeat interval from
     * the gateway, so their timing is never shorter than the gateway-wide one.
     */
    public LeaseTiming legacyTiming(NamespaceName namespace) {
        return timing(namespace).max(defaults);
    }
}
