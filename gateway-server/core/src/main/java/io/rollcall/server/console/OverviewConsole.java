package io.rollcall.server.console;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.rollcall.adminui.ConsoleBackend.NodeState;
import io.rollcall.adminui.GatewayHistory;
import io.rollcall.adminui.NamespaceHistory;
import io.rollcall.adminui.NodeCells;
import io.rollcall.adminui.OverviewBackend;
import io.rollcall.server.console.history.LastHour;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.Registry;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;

/** The console's view of many nodes at once, and of the last hour. Thread-safe. */
public final class OverviewConsole implements OverviewBackend {
    private final Registry registry;
    private final LastHour lastHour;
    private final Supplier<Instant> certificateEnd;

    /** By identity: cells are made once for each state that is looked at, and go with it. */
    private final Cache<NamespaceState, NodeCells> cells =
            Caffeine.newBuilder().weakKeys().build();

    /** @param certificateEnd of the gateway's own certificate */
    public OverviewConsole(Registry registry, LastHour lastHour, Supplier<Instant> certificateEnd) {
        this.registry = registry;
        this.lastHour = lastHour;
        this.certificateEnd = certificateEnd;
    }

    @Override
    public Optional<NodeCells> cells(String namespace, int nodesPerCell) {
        return NamespaceName.parse(namespace).flatMap(registry::find).map(found -> cells(found.state(), nodesPerCell));
    }

    private NodeCells cells(NamespaceState state, int nodesPerCell) {
        NodeCells known = cells.getIfPresent(state);
        if (known == null || known.nodesPerCell() != nodesPerCell) {
            known = make(state, nodesPerCell);
            cells.put(state, known);
        }
        return known;
    }

    private static NodeCells make(NamespaceState state, int nodesPerCell) {
        NodeCells.Builder made =
                new NodeCells.Builder(nodesPerCell, state.nodes().size());
        for (Node node : state.nodes().values()) {
            made.add(
                    node.id().value(),
                    NodeState.valueOf(node.status().name()),
                    node.session().equals(state.leader().leader()));
        }
        return made.build();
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
    public Instant certificateEnd() {
        return certificateEnd.get();
    }
}
