package io.rollcall.protocol;

import java.util.Locale;

/** The state of a node, as the console, the command line, the administration API and the metrics show it. */
public enum NodeState {
    /** The node sends heartbeats and can serve. */
    READY,
    /** The node sends heartbeats, but has not joined its cluster since it started. */
    JOINING,
    /** The node sends heartbeats and remains a member, but has reported that it currently cannot serve (B9). */
    UNREADY,
    /** The node has missed heartbeats, but still holds a lease. */
    SUSPECTED,
    /** The node has reported a failure, or its lease has expired. */
    FAILED,
    /** The node has stopped in an orderly way, or has never registered. */
    OFFLINE;

    private final String label = name().toLowerCase(Locale.ROOT);

    /**
     * Returns the state of a node that appears in its namespace's node list. Both the gateway and
     * {@code rollcall node watch} call this method, so that they show the same state.
     *
     * @param status the status of the node's lease, as the gRPC API reports it: "active", "suspected" or "failed"
     * @param isJoining whether the node has not reported ready yet. Also true for a leader-eligible node that has
     *     reported ready, if the bootstrap node is still joining, or if the node belongs to an epoch that has ended
     */
    public static NodeState of(String status, boolean isUnready, boolean isJoining) {
        if (!status.equals("active")) {
            return status.equals("failed") ? FAILED : SUSPECTED;
        } else if (isUnready) {
            return UNREADY;
        }
        return isJoining ? JOINING : READY;
    }

    /** Returns the name in lower case. */
    public String label() {
        return label;
    }

    public boolean holdsLease() {
        return this != FAILED && this != OFFLINE;
    }
}
