package io.rollcall.server.admin.node;

import com.google.common.collect.Comparators;
import io.rollcall.protocol.NodeState;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.registry.health.NodeHealth;
import java.util.Comparator;
import java.util.function.Function;

/**
 * The columns by which nodes can be sorted. Ties are broken by id. URLs use the constant's name in lower case.
 */
public enum NodeOrder {
    NODE,
    NAME,
    /** Ready nodes first, and offline nodes last. */
    STATE,
    ADDRESS,
    /** The most recent heartbeat first. */
    HEARTBEAT,
    /** The oldest registration first. */
    JOINED;

    /**
     * Returns a comparator that sorts by this column in ascending order. Rows that have no value in the column come
     * last.
     */
    private Comparator<NodeRow> ascending() {
        return switch (this) {
            case NODE -> Comparator.comparing(NodeRow::identity);
            case NAME -> Comparator.comparing(NodeRow::name, Comparators.emptiesLast(String.CASE_INSENSITIVE_ORDER));
            case STATE ->
                Comparator.comparing(row -> row.health().map(NodeHealth::state).orElse(NodeState.OFFLINE));
            case ADDRESS ->
                by(node -> node.details().host())
                        .thenComparing(by(node -> node.details().port()));
            case HEARTBEAT -> by(NodeView::heartbeatAge);
            case JOINED -> by(node -> node.entry().joinedAt());
        };
    }

    private static <T extends Comparable<T>> Comparator<NodeRow> by(Function<NodeView, T> key) {
        return Comparator.comparing(NodeRow::registration, Comparators.emptiesLast(Comparator.comparing(key)));
    }

    Comparator<NodeRow> comparator(boolean descending) {
        return (descending ? ascending().reversed() : ascending()).thenComparing(NodeRow::identity);
    }
}
