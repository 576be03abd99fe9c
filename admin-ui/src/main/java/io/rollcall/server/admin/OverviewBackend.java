package io.rollcall.server.admin;

import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NodeCells;
import java.time.Instant;
import java.util.Optional;

/**
 * The part of {@link ConsoleBackend} that supplies the data for the fleet map (a grid with one cell per node) and for
 * the charts of the last hour. All methods are thread-safe and return immediately.
 *
 * <p>Methods that return a namespace's data take its name as a parameter, so that access can be checked per namespace.
 */
public interface OverviewBackend {
    /**
     * Returns a namespace's nodes as cells of the fleet map (the console's grid of nodes), or empty if the namespace
     * does not exist.
     *
     * @param nodesPerCell the number of nodes per cell, at least 1
     */
    Optional<NodeCells> cells(String namespace, int nodesPerCell);

    /**
     * Returns the history from which a namespace's charts are drawn, or empty if the namespace does not exist or has no
     * history.
     */
    Optional<NamespaceHistory> history(String namespace);

    /**
     * Returns the gateway's call latency over the last hour, and the memory used to store chart history. The result
     * contains no namespace-specific data.
     */
    GatewayHistory gatewayHistory();

    /** Returns the expiry time of the certificate that the gateway presents to nodes and browsers. */
    Instant certificateExpiry();
}
