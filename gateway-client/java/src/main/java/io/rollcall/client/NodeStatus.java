package io.rollcall.client;

/** A node's status, as seen by the gateway. */
public enum NodeStatus {
    /** The node has sent a heartbeat recently. */
    ACTIVE,
    /** The node has missed heartbeats or its heartbeat stream broke, but its lease has not expired yet. */
    SUSPECTED,
    /** The node's lease has expired, or the node has reported that it has failed. */
    FAILED,
    /** A status that this client version does not recognize. */
    OTHER;
}
