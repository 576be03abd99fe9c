package io.rollcall.client;

import java.time.Duration;
import java.util.OptionalInt;

/**
 * Statistics for the client's namespace.
 *
 * @param totalNodes the number of nodes, including failed nodes that the gateway has not removed yet
 * @param activeNodes the number of nodes whose lease has not expired
 * @param suspectedNodes the number of active nodes that are suspected of having failed
 * @param leaderId the leader's id, or empty if there is none
 * @param term the Raft term that the gateway has recorded, or 0 if there is none
 * @param bootstrapInitiated whether a node has been chosen to bootstrap the cluster in the current epoch
 * @param bootstrapPolicy the namespace's bootstrap policy, {@code once} or {@code when-empty}
 * @param uptime the gateway's uptime
 * @param age zero if the gateway's state is current, or else the time since the gateway lost contact with etcd
 */
public record Stats(
        int totalNodes,
        int activeNodes,
        int suspectedNodes,
        int failedNodes,
        OptionalInt leaderId,
        long term,
        boolean bootstrapInitiated,
        String bootstrapPolicy,
        Duration uptime,
        Revision revision,
        Duration age) {}
