package io.rollcall.server.store;

import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the rows of nodes that a batch changes, each once, however often the node has changed in it. */
public final class ChangedNodes {
    private ChangedNodes() {}

    /** Returns the changed nodes, and whether a session of theirs ended. */
    public static Map<NodeId, Boolean> of(List<LogEntry> entries) {
        Map<NodeId, Boolean> changed = new LinkedHashMap<>();
        for (LogEntry entry : entries) {
            if (entry.change() instanceof Change.NodeChanged node) {
                changed.merge(node.node().id(), node.ended().isPresent(), Boolean::logicalOr);
            } else if (entry.change() instanceof Change.NodeGone gone) {
                changed.merge(gone.node(), gone.ended().isPresent(), Boolean::logicalOr);
            }
        }
        return changed;
    }
}
