package io.rollcall.server.base.config;

import io.rollcall.server.base.identity.NamespaceName;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The settings of heartbeats and leases. Thread-safe.
 *
 * @param defaults the gateway-wide heartbeat interval and node timeout
 * @param overrides returns a namespace's own heartbeat interval and node timeout, or empty if it uses the defaults;
 *     must not block
 * @param suspectAfter the time without heartbeats after which a node is suspected, if it uses the default heartbeat
 *     interval. For a node with another interval, the time is scaled in proportion.
 * @param streamGrace how long a node has to reconnect after its heartbeat stream breaks, before it is suspected
 * @param failedRetention how long a failed node stays in the node list
 */
public record LeaseSettings(
        LeaseTiming defaults,
        Function<NamespaceName, Optional<LeaseTiming>> overrides,
        Duration suspectAfter,
        Duration streamGrace,
        Duration failedRetention) {
    /**
     * Returns the heartbeat interval and node timeout that now apply to the namespace. A session that began before they
     * were changed may still use the earlier values.
     */
    public LeaseTiming timing(NamespaceName namespace) {
        return overrides.apply(namespace).orElse(defaults);
    }

    /**
     * Returns the heartbeat interval and node timeout for the namespace's legacy clients. These clients cannot learn
     * the namespace's interval from the gateway, and would expire under a shorter timeout than they expect. Their
     * values are therefore never shorter than the gateway-wide ones.
     */
    public LeaseTiming legacyTiming(NamespaceName namespace) {
        return timing(namespace).max(defaults);
    }
}
