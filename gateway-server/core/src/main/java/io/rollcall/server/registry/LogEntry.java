package io.rollcall.server.registry;

/**
 * A change with its bootstrap epoch, as kept in the history.
 *
 * @param epoch the bootstrap epoch after the change
 */
public record LogEntry(Change change, long epoch) {

    /** The objects of a log entry and of a node, without the strings that the node chose. */
    private static final int FIXED_BYTES = 256;

    /** Returns the approximate size in memory. */
    public int heldBytes() {
        return change instanceof Change.NodeChanged changed
                ? FIXED_BYTES + changed.node().details().heldBytes()
                : FIXED_BYTES;
    }

    /** Returns how many rows of a store it changes, that of its namespace apart. */
    public int rows() {
        return change instanceof Change.NodeChanged || change instanceof Change.NodeGone ? 1 : 0;
    }

    public long revision() {
        return change.revision();
    }
}
