package io.rollcall.server.registry;

import com.google.common.base.Strings;

/**
 * One entry in a namespace's change history: a change, together with the bootstrap epoch in effect after it.
 *
 * @param epoch the bootstrap epoch after the change
 */
public record LogEntry(Change change, long epoch) {

    /**
     * The approximate memory used by a log entry and its node objects, excluding the node's host, capabilities and
     * metadata.
     */
    private static final int FIXED_BYTES = 256;

    /** Returns the approximate size in memory, in bytes. */
    public int estimatedBytes() {
        return FIXED_BYTES
                + switch (change) {
                    case Change.NodeChanged(var node, var _) -> node.details().estimatedBytes();
                    case Change.BootstrapChanged(var _, var bootstrap) ->
                        Strings.nullToEmpty(bootstrap.listedMembers()).length()
                                + bootstrap.precautions().estimatedBytes();
                    case Change.NodeRemoved _, Change.LeaderChanged _ -> 0;
                };
    }

    /**
     * Returns how many of the store's rows this entry changes: 1 if the entry changes a node, and otherwise 0. The row
     * that holds the namespace's own state is not counted.
     */
    public int rows() {
        return change.nodeId().isPresent() ? 1 : 0;
    }

    public long revision() {
        return change.revision();
    }
}
