package io.rollcall.server.admin.viewer;

import io.rollcall.server.admin.OverviewBackend;
import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NodeCells;
import io.rollcall.server.admin.view.Samples;
import java.time.Instant;
import java.util.Optional;

/**
 * Wraps {@link OverviewBackend} so that it returns chart history and node states only for the namespaces that the user
 * may see.
 */
final class PermittedOverview implements OverviewBackend {
    private final OverviewBackend gateway;
    private final RoleBindings access;

    PermittedOverview(OverviewBackend gateway, RoleBindings access) {
        this.gateway = gateway;
        this.access = access;
    }

    @Override
    public Optional<NodeCells> cells(String namespace, int nodesPerCell) {
        return access.canView(namespace) ? gateway.cells(namespace, nodesPerCell) : Optional.empty();
    }

    @Override
    public Optional<NamespaceHistory> history(String namespace) {
        return access.canView(namespace) ? gateway.history(namespace) : Optional.empty();
    }

    /**
     * Omits the measurements unless the user has access to all namespaces. The memory figures would reveal how many
     * namespaces exist, and the latency would reveal when other tenants make calls.
     */
    @Override
    public GatewayHistory gatewayHistory() {
        GatewayHistory history = gateway.gatewayHistory();
        return access.canViewAll()
                ? history
                : new GatewayHistory(history.interval(), Samples.of(), 0, history.maxBytes(), 0);
    }

    @Override
    public Instant certificateExpiry() {
        return gateway.certificateExpiry();
    }
}
