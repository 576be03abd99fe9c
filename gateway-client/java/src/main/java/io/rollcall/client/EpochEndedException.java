package io.rollcall.client;

/**
 * Thrown when the cluster that a node has created or joined is no longer the namespace's cluster (B3, B5, B7). The
 * application must leave that cluster.
 */
public final class EpochEndedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int nodeId;
    private final long epoch;
    private final boolean hasBeenReady;

    EpochEndedException(int nodeId, long epoch, boolean hasBeenReady) {
        super("node " + nodeId + " belongs to the cluster of epoch " + epoch + ", which has ended; "
                + (hasBeenReady
                        ? "stop the node, and delete its storage only if the namespace was reset on purpose"
                        : "discard what the node has created for that epoch, and start again"));
        this.nodeId = nodeId;
        this.epoch = epoch;
        this.hasBeenReady = hasBeenReady;
    }

    /** Returns the id of the node that must leave. */
    public int nodeId() {
        return nodeId;
    }

    /** Returns the epoch that has ended. */
    public long epoch() {
        return epoch;
    }

    /**
     * Returns whether the node has ever been ready in the ended epoch. If so, its storage may hold data that exists
     * nowhere else, and must never be deleted automatically. If not, the node has never served, and may discard its
     * storage.
     */
    public boolean hasBeenReady() {
        return hasBeenReady;
    }
}
