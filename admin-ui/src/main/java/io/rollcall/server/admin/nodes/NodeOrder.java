package io.rollcall.server.admin.nodes;

import io.rollcall.server.admin.view.NodeView;
import java.util.Comparator;

/**
 * The columns by which nodes can be sorted. Ties are broken by id. URLs use the constant's name in lower case.
 */
public enum NodeOrder {
    NODE,
    /** Active nodes first, then suspected nodes, then failed nodes. */
    STATE,
    ADDRESS,
    /** The most recent heartbeat first. */
    HEARTBEAT,
    /** The oldest registration first. */
    JOINED;

    private Comparator<NodeView> ascending() {
        return switch (this) {
            case NODE -> Comparator.comparingInt(NodeView::id);
            case STATE -> Comparator.comparing(NodeView::state);
            case ADDRESS ->
                Comparator.comparing((NodeView node) -> node.details().host())
                        .thenComparingInt(node -> node.details().port());
            case HEARTBEAT -> Comparator.comparing(NodeView::heartbeatAge);
            case JOINED -> Comparator.comparing(node -> node.entry().joinedAt());
        };
    }

    Comparator<NodeView> comparator(boolean descending) {
        return (descending ? ascending().reversed() : ascending()).thenComparingInt(NodeView::id);
    }
}
