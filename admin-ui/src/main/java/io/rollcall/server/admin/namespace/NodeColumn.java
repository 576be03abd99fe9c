package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.node.NodeOrder;
import io.rollcall.server.admin.node.NodeSelection;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The columns of the node table that follow the ID, the name, the state and the metadata. If all rows have the same value in one of
 * these columns, the page hides the column, and shows the value once below the table.
 */
public enum NodeColumn {
    ADDRESS("Address", NodeOrder.ADDRESS),
    HEARTBEAT("Heartbeat", NodeOrder.HEARTBEAT),
    CREDENTIALS("Credentials", null),
    JOINED("Joined", NodeOrder.JOINED);

    private final String label;
    private final @Nullable NodeOrder order;

    NodeColumn(String label, @Nullable NodeOrder order) {
        this.label = label;
        this.order = order;
    }

    public String label() {
        return label;
    }

    /** Returns the order that the column's header selects, or empty if the table cannot be sorted by this column. */
    public Optional<NodeOrder> order() {
        return Optional.ofNullable(order);
    }

    /**
     * Returns the columns to show. A single row keeps all columns, because it repeats nothing. The column by which the
     * table is sorted also stays, because its header shows the order.
     */
    static List<NodeColumn> shown(NodeSelection nodes, Instant gatewayStart, Instant now) {
        return Stream.of(values())
                .filter(column -> nodes.rows().size() < 2
                        || column.order == nodes.query().order()
                        || column.differs(nodes.rows(), gatewayStart, now))
                .toList();
    }

    private boolean differs(List<NodeRow> rows, Instant gatewayStart, Instant now) {
        List<?> first = content(rows.getFirst(), gatewayStart, now);
        return rows.stream().anyMatch(row -> !content(row, gatewayStart, now).equals(first));
    }

    /** Returns whether the row's cell in this column is not blank. */
    public boolean hasValue(NodeRow row) {
        return switch (this) {
            case ADDRESS -> address(row).isPresent();
            case HEARTBEAT, CREDENTIALS -> true;
            case JOINED -> row.registration().isPresent();
        };
    }

    /** Returns the values from which {@code namespace/cell.jte} renders the row's cell in this column. */
    private List<?> content(NodeRow row, Instant gatewayStart, Instant now) {
        return switch (this) {
            case ADDRESS -> List.of(address(row));
            case HEARTBEAT -> List.of(heartbeat(row, gatewayStart, now));
            case CREDENTIALS ->
                List.of(
                        row.enrollment()
                                .map(it -> List.of(it.state(), it.identity().ephemeral(), it.isOutdated())),
                        row.certificateExpiry().map(expiry -> Durations.describe(Duration.between(now, expiry))));
            case JOINED ->
                List.of(row.registration()
                        .map(node -> Durations.ago(node.entry().joinedAt(), now)));
        };
    }

    /** Returns the address under which the node is registered, or else the last address of a missing member. */
    public static Optional<String> address(NodeRow row) {
        return row.registration()
                .map(node -> node.details().address())
                .or(() -> row.health().map(NodeHealth::address));
    }

    private static String heartbeat(NodeRow row, Instant gatewayStart, Instant now) {
        NodeView node = row.registration().orElse(null);
        if (node == null) {
            return row.health()
                    .map(missing -> Durations.ago(missing.since(), now))
                    .orElseGet(() -> "renewed "
                            + Durations.ago(
                                    row.enrollment().orElseThrow().identity().renewedAt(), now));
        } else if (!node.hasHeartbeatSince(gatewayStart)) {
            return "none since startup";
        }
        // The ages of running nodes' heartbeats are sometimes equal by chance. Comparing them would make the column
        // come and go with each refresh, so such a node's cell counts as unique.
        return row.holdsLease() ? row.label() : Formats.age(node.heartbeatAge());
    }
}
