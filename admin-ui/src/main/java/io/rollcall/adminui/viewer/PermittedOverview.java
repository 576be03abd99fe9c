package io.rollcall.adminui.viewer;

import io.rollcall.adminui.GatewayHistory;
import io.rollcall.adminui.NamespaceHistory;
import io.rollcall.adminui.NodeCells;
import io.rollcall.adminui.OverviewBackend;
import java.time.Instant;
import java.util.Optional;

/**
 * Wraps {@link OverviewBackend} so that it returns chart history and node states only for the namespaces that the user
 * may see.
 */
final class PermittedOverview implements OverviewBackend {
    private final OverviewBackend gateway;
    private final Access access;

    PermittedOverview(OverviewBackend gateway, Access access) {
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
     * Reports {@link GatewayHistory#bytes} and {@link GatewayHistory#excludedNamespaces} as 0 unless the user has
     * access to all namespaces. These two values would reveal how many namespaces exist.
     */
    @Override
    public GatewayHistory gatewayHistory() {
        GatewayHistory history = gateway.gatewayHistory();
        return access.canViewAll()
                ? history
                : new GatewayHistory(history.interval(), history.latencyMicros(), 0, history.maxBytes(), 0);
    }

    @Override
    public Instant certificateExpiry() {
        return gateway.certificateExpiry();
    }
}
