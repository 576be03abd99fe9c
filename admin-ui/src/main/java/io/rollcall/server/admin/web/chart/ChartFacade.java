package io.rollcall.server.admin.web.chart;

import io.rollcall.server.admin.backend.Backend;
import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.view.NodeCells;
import io.rollcall.server.admin.view.NodeCells.Cell;
import io.rollcall.server.admin.view.Samples;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.health.ClusterHealth;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The part of {@link AdminFacade} for the fleet map and the charts of the last hour. Never blocks. */
public final class ChartFacade {
    private final Backend backend;
    private final RoleBindings access;

    public ChartFacade(AdminFacade viewer) {
        this.backend = viewer.backend();
        this.access = viewer.access();
    }

    /**
     * Returns a namespace's nodes as cells of the fleet map (the console's grid of nodes), or empty if the namespace
     * does not exist.
     *
     * @param nodesPerCell the number of nodes per cell, at least 1
     */
    public Optional<NodeCells> cells(String namespace, int nodesPerCell) {
        return access.visible(namespace)
                .flatMap(backend.registry()::find)
                .map(found -> cells(ClusterHealth.of(backend.registry(), found), nodesPerCell));
    }

    /** Returns the name of the machine that had a node's ID at the given time, if it is known. */
    public Optional<String> machineName(String namespace, int id, Instant time) {
        return access.visible(namespace)
                .flatMap(_ -> backend.diagnoser().names().of(namespace, id, time));
    }

    private NodeCells cells(ClusterHealth cluster, int nodesPerCell) {
        NamespaceState state = cluster.state();
        NodeCells cached = backend.cells().getIfPresent(state);
        if (cached == null || cached.nodesPerCell() != nodesPerCell) {
            int leader = state.leaderNode().map(node -> node.id().value()).orElse(NodeId.NONE);
            Stream<Cell> nodes = cluster.nodes().map(node -> new Cell(node.id(), node.state(), node.id() == leader));
            cached = NodeCells.of(nodes, nodesPerCell);
            backend.cells().put(state, cached);
        }
        return cached;
    }

    /**
     * Returns the history from which a namespace's charts are drawn, or empty if the namespace does not exist or has no
     * history.
     */
    public Optional<NamespaceHistory> history(String namespace) {
        return access.visible(namespace).flatMap(backend.lastHour()::of);
    }

    /** Like {@link #history}, but returns only the leaders, which is much cheaper. */
    public List<LeaderSpan> leaders(String namespace) {
        return access.visible(namespace).map(backend.lastHour()::leadersOf).orElse(List.of());
    }

    /**
     * Returns the gateway-wide history for the charts. Its measurements are omitted unless the user has access to all
     * namespaces, because the memory figures would reveal how many namespaces exist, and the latency would reveal when
     * other tenants make calls.
     */
    public GatewayHistory gatewayHistory() {
        GatewayHistory history = backend.lastHour().ofGateway();
        return access.canViewAll()
                ? history
                : new GatewayHistory(history.interval(), Samples.of(), 0, history.maxBytes(), 0);
    }
}
