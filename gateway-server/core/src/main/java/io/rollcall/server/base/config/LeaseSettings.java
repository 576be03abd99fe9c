package io.rollcall.server.base.config;

import java.time.Duration;

/**
 * The timing of heartbeats and leases, which is the same for all namespaces.
 *
 * @param heartbeatInterval how often nodes are asked to send a heartbeat
 * @param nodeTimeout the time without heartbeats after which a node's lease expires
 * @param suspectAfter the time without heartbeats after which a node is suspected
 * @param streamGrace the time after a broken heartbeat stream within which a node must reconnect to avoid suspicion
 * @param failedRetention how long a failed node stays in the node list
 */
public record LeaseSettings(
        Duration heartbeatInterval,
        Duration nodeTimeout,
        Duration suspectAfter,
        Duration streamGrace,
        Duration failedRetention) {}
