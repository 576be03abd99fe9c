package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.node.NodeFilter;
import io.rollcall.server.admin.node.NodeOrder;
import io.rollcall.server.admin.node.NodeSelection;
import io.rollcall.server.admin.run.RunTable;
import io.rollcall.server.admin.view.FoldedEvents;
import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.IncidentReport;
import io.rollcall.server.admin.view.NamespaceDetail;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.admin.view.QuotaReport;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.admin.web.ApiEquivalent;
import io.rollcall.server.admin.web.chart.FleetMap;
import io.rollcall.server.registry.NodeStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The model of a namespace's page.
 *
 * @param table the nodes that match the request's query
 * @param changes the namespace's latest events that record a change, such as a registration or a user's action
 * @param map the data for the fleet map, a grid with one cell per node. The map has no cells if the namespace is small,
 *     because the page then draws the nodes in a circle instead (see {@link #ring}).
 * @param isManaged whether the gateway issues the namespace's credentials
 * @param idleStatus for a namespace that is deleted when idle, a text that says why it still exists; otherwise empty
 * @param access the signed-in user's roles
 * @param now the time of rendering
 */
public record NamespaceModel(
        NamespaceDetail detail,
        NodeTable table,
        List<QuotaReport> quotas,
        FoldedEvents changes,
        FleetMap map,
        IncidentReport incidents,
        RunTable runs,
        boolean isManaged,
        Optional<String> idleStatus,
        RoleBindings access,
        GatewayView gateway,
        Instant now) {

    public NamespaceSummary summary() {
        return detail.summary();
    }

    public NodeSelection nodes() {
        return table.selection();
    }

    /** Returns the states by which the table can be filtered. */
    public List<NodeFilter.State> states() {
        return Stream.of(NodeFilter.State.values())
                .filter(state -> isManaged || !state.needsEnrollment())
                .toList();
    }

    public boolean mayRevoke() {
        return access.allows(Role.ADMINISTRATOR, summary().name());
    }

    public boolean mayEvict() {
        return access.allows(Role.OPERATOR, summary().name());
    }

    public boolean mayMute() {
        return access.allows(Role.OPERATOR, summary().name());
    }

    public boolean mayRemove() {
        return access.allows(
                isManaged ? Role.ADMINISTRATOR : Role.OPERATOR, summary().name());
    }

    /** Returns the number of nodes in the registry, plus the absent members that the cluster still expects. */
    public int total() {
        return summary().nodes();
    }

    /** Returns a diagram that draws the nodes in a circle, or empty if there are too many nodes to fit. */
    public Optional<RingDiagram> ring() {
        return RingDiagram.fits(summary().cluster()) ? Optional.of(RingDiagram.of(nodes().all())) : Optional.empty();
    }

    /** Returns the nodes whose latest report disagrees with the leader or term that the gateway has recorded. */
    public DifferingClaims differingClaims() {
        return DifferingClaims.of(detail.nodes());
    }

    /**
     * Returns the number of heartbeats that the node has missed since its last one. A heartbeat counts as missed only
     * when it is half an interval late, so that small delays do not make the count flicker.
     */
    public long missedHeartbeats(NodeView node) {
        long interval = node.entry().timing().heartbeatInterval().toMillis();
        long overdue = node.heartbeatAge().toMillis() - interval / 2;
        return interval <= 0 || overdue < 0 || node.status() == NodeStatus.FAILED ? 0 : overdue / interval;
    }

    /** Returns the leader as a text such as "node 3 (db-3)". */
    public String leaderLabel() {
        return nodes().all().stream()
                .filter(row -> row.registration().filter(NodeView::leader).isPresent())
                .map(row -> row.label().replaceFirst("/", " "))
                .findFirst()
                .orElse("");
    }

    public long nearlyFullQuotas() {
        return quotas.stream().filter(QuotaReport::isNearlyFull).count();
    }

    /** Returns the label of the bootstrap phase. */
    public String bootstrapLabel() {
        return switch (summary().bootstrap()) {
            case OPEN -> "not bootstrapped";
            case GRANTED -> "bootstrap in progress";
            case CONFIRMED -> "bootstrapped";
        };
    }

    /** Returns the API path that lists all nodes matching the current filter, without pagination. */
    public String jsonPath() {
        return "/api/v1/namespaces/" + summary().name() + "/nodes"
                + nodes().query().onPage(1).queryString(NodeOrder.NODE);
    }

    public String csvPath() {
        return "/api/v1/namespaces/" + summary().name() + "/nodes.csv"
                + nodes().query().onPage(1).queryString(NodeOrder.NODE);
    }

    ApiEquivalent api() {
        return new ApiEquivalent(jsonPath(), "rollcall node list " + summary().name());
    }
}
