package io.rollcall.server.admin.node;

import com.google.common.collect.Comparators;
import com.google.common.collect.Ordering;
import io.rollcall.protocol.NodeState;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.text.NaturalOrder;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;

/**
 * The columns by which nodes can be sorted. Ties are broken by id. URLs use the constant's name in lower case.
 */
public enum NodeOrder {
    NODE,
    NAME,
    /** The worst state first. See {@link #WORST_FIRST}. */
    STATE,
    ADDRESS,
    /** The most recent heartbeat first. */
    HEARTBEAT,
    /** The oldest registration first. */
    JOINED,
    /** By the value of the query's metadata key. See {@link MetadataValue#sort}. */
    METADATA;

    /**
     * Orders nodes from failed to ready. An offline member that its cluster still expects follows the failed nodes. An
     * identity without a health is only enrolled, so no cluster misses it, and it comes last.
     */
    static final Comparator<Optional<NodeHealth>> WORST_FIRST = Comparators.emptiesLast(Comparator.comparing(
            NodeHealth::state,
            Ordering.explicit(
                    NodeState.FAILED,
                    NodeState.OFFLINE,
                    NodeState.SUSPECTED,
                    NodeState.UNREADY,
                    NodeState.JOINING,
                    NodeState.READY)));

    /**
     * Returns a comparator that sorts by this column in ascending order. Rows that have no value in the column come
     * last.
     */
    private Comparator<NodeRow> ascending() {
        return switch (this) {
            case NODE, METADATA -> Comparator.comparing(NodeRow::identity);
            case NAME -> Comparator.comparing(NodeRow::name, Comparators.<String>emptiesLast(NaturalOrder::compare));
            case STATE -> Comparator.comparing(NodeRow::health, WORST_FIRST);
            case ADDRESS ->
                by(node -> node.details().host(), NaturalOrder::compare)
                        .thenComparing(by(node -> node.details().port()));
            case HEARTBEAT -> by(NodeView::heartbeatAge);
            case JOINED -> by(node -> node.entry().joinedAt());
        };
    }

    private static <T extends Comparable<T>> Comparator<NodeRow> by(Function<NodeView, T> key) {
        return by(key, Comparator.<T>naturalOrder());
    }

    private static <T> Comparator<NodeRow> by(Function<NodeView, T> key, Comparator<T> order) {
        return Comparator.comparing(NodeRow::registration, Comparators.emptiesLast(Comparator.comparing(key, order)));
    }

    Comparator<NodeRow> comparator(boolean descending) {
        return (descending ? ascending().reversed() : ascending()).thenComparing(NodeRow::identity);
    }
}
