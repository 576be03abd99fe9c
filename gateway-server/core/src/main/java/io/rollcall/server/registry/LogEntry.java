package io.rollcall.server.registry;

import com.google.common.base.Strings;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One entry in a namespace's change history: a change, together with the bootstrap epoch in effect after it.
 *
 * @param epoch the bootstrap epoch after the change
 * @param time when the change was decided, in whole milliseconds on the wall clock of the gateway that owned the
 *     namespace. It is null, and the cause is unknown, if an earlier release has stored the entry.
 */
public record LogEntry(
        Change change,
        long epoch,
        ChangeCause cause,
        @Nullable Instant time) {

    /**
     * The approximate memory used by a log entry and its node objects, excluding the node's host, capabilities and
     * metadata.
     */
    private static final int FIXED_BYTES = 256;

    /** Creates an entry without a cause and a time, as a {@link Draft} holds it. */
    public LogEntry(Change change, long epoch) {
        this(change, epoch, ChangeCause.UNKNOWN, null);
    }

    /** Returns whether the entry changes nothing but a node's metadata or capabilities. */
    public boolean isUpdate() {
        return (cause == ChangeCause.METADATA_UPDATE || cause == ChangeCause.LAST_UPDATE)
                && change instanceof Change.NodeChanged;
    }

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
