package io.rollcall.server.store;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.LogEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the nodes that are changed by a batch of log entries. Each node is listed once, no matter how often it changed.
 */
public final class ChangedNodes {
    private ChangedNodes() {}

    /**
     * Returns a map with one key for each node that is changed by the given log entries. The value is true if any of
     * those entries ended a session of that node.
     */
    public static Map<NodeId, Boolean> of(List<LogEntry> entries) {
        Map<NodeId, Boolean> changed = new LinkedHashMap<>();
        for (LogEntry entry : entries) {
            if (entry.change() instanceof Change.NodeChanged node) {
                changed.merge(node.node().id(), node.ended().isPresent(), Boolean::logicalOr);
            } else if (entry.change() instanceof Change.NodeRemoved removal) {
                changed.merge(removal.node(), removal.ended().isPresent(), Boolean::logicalOr);
            }
        }
        return changed;
    }
}
