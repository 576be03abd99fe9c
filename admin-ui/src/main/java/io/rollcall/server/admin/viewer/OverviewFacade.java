package io.rollcall.server.admin.viewer;

import com.github.benmanes.caffeine.cache.Cache;
import io.rollcall.server.admin.backend.history.LastHour;
import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NodeCells;
import io.rollcall.server.admin.view.NodeCells.Cell;
import io.rollcall.server.admin.view.Samples;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import java.util.Optional;
import java.util.stream.Stream;

/** The part of {@link AdminFacade} for the fleet map and the charts of the last hour. Never blocks. */
public final class OverviewFacade {
    private final Registry registry;
    private final LastHour lastHour;
    private final Cache<NamespaceState, NodeCells> cells;
    private final RoleBindings access;

    OverviewFacade(Registry registry, LastHour lastHour, Cache<NamespaceState, NodeCells> cells, RoleBindings access) {
        this.registry = registry;
        this.lastHour = lastHour;
        this.cells = cells;
        this.access = access;
    }

    /**
     * Returns a namespace's nodes as cells of the fleet map (the console's grid of nodes), or empty if the namespace
     * does not exist.
     *
     * @param nodesPerCell the number of nodes per cell, at least 1
     */
    public Optional<NodeCells> cells(String namespace, int nodesPerCell) {
        return access.visible(namespace).flatMap(registry::find).map(found -> cells(found.state(), nodesPerCell));
    }

    private NodeCells cells(NamespaceState state, int nodesPerCell) {
        NodeCells cached = cells.getIfPresent(state);
        if (cached == null || cached.nodesPerCell() != nodesPerCell) {
            Session leader = state.leader().leader();
            Stream<Cell> nodes = state.nodes().values().stream()
                    .map(node -> new Cell(
                            node.id().value(), node.status(), node.session().equals(leader)));
            cached = NodeCells.of(nodes, nodesPerCell);
            cells.put(state, cached);
        }
        return cached;
    }

    /**
     * Returns the history from which a namespace's charts are drawn, or empty if the namespace does not exist or has no
     * history.
     */
    public Optional<NamespaceHistory> history(String namespace) {
        return access.visible(namespace).flatMap(lastHour::of);
    }

    /**
     * Omits the measurements unless the user has access to all namespaces. The memory figures would reveal how many
     * namespaces exist, and the latency would reveal when other tenants make calls.
     */
    public GatewayHistory gatewayHistory() {
        GatewayHistory history = lastHour.ofGateway();
        return access.canViewAll()
                ? history
                : new GatewayHistory(history.interval(), Samples.of(), 0, history.maxBytes(), 0);
    }
}
