package io.rollcall.server.admin.backend;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.server.admin.ConsoleBackend.NodeState;
import io.rollcall.server.admin.OverviewBackend;
import io.rollcall.server.admin.backend.history.LastHour;
import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NodeCells;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Registry;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Supplies the data for the console's overview page. For each namespace, this is the fleet map (a grid of cells that
 * represent the nodes) and the history of the last hour. Thread-safe.
 */
public final class OverviewConsole implements OverviewBackend {
    private final Registry registry;
    private final LastHour lastHour;
    private final Supplier<Instant> certificateExpiry;

    /**
     * The grid cells for each snapshot of a namespace's state, cached when the snapshot is first viewed. Keys are weak
     * and compared by identity, so an entry is dropped when its snapshot is garbage collected.
     */
    private final Cache<NamespaceState, NodeCells> cells =
            Caffeine.newBuilder().weakKeys().build();

    /** @param certificateExpiry supplies the expiration time of the gateway's own certificate */
    public OverviewConsole(Registry registry, LastHour lastHour, Supplier<Instant> certificateExpiry) {
        this.registry = registry;
        this.lastHour = lastHour;
        this.certificateExpiry = certificateExpiry;
    }

    @Override
    public Optional<NodeCells> cells(String namespace, int nodesPerCell) {
        return NamespaceName.parse(namespace).flatMap(registry::find).map(found -> cells(found.state(), nodesPerCell));
    }

    private NodeCells cells(NamespaceState state, int nodesPerCell) {
        NodeCells cached = cells.getIfPresent(state);
        if (cached == null || cached.nodesPerCell() != nodesPerCell) {
            cached = buildCells(state, nodesPerCell);
            cells.put(state, cached);
        }
        return cached;
    }

    private static NodeCells buildCells(NamespaceState state, int nodesPerCell) {
        NodeCells.Builder builder =
                new NodeCells.Builder(nodesPerCell, state.nodes().size());
        for (Node node : state.nodes().values()) {
            builder.add(
                    node.id().value(),
                    NodeState.valueOf(node.status().name()),
                    node.session().equals(state.leader().leader()));
        }
        return builder.build();
    }

    @Override
    public Optional<NamespaceHistory> history(String namespace) {
        return NamespaceName.parse(namespace).flatMap(lastHour::of);
    }

    @Override
    public GatewayHistory gatewayHistory() {
        return lastHour.ofGateway();
    }

    @Override
    public Instant certificateExpiry() {
        return certificateExpiry.get();
    }
}
