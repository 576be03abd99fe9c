package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleReports;
import io.rollcall.adminui.ConsoleReports.EventKind;
import io.rollcall.adminui.ConsoleReports.GatewayEvent;
import io.rollcall.adminui.EventQuery;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.NamespaceState;
import java.util.Map;
import java.util.TreeMap;

/** Finds the nodes that have sent no heartbeat since the gateway refused their certificate or token. */
record Lockouts(ConsoleReports reports, NodeViews views) {
    /** A node that is locked out keeps retrying, so its refusal is among the latest. */
    private static final int MIN_SCANNED_REFUSALS = 1_000;

    /** Returns the latest such refusal of each node, ordered by node ID. */
    Map<Integer, GatewayEvent> find(NamespaceName namespace, NamespaceState state) {
        EventQuery query = EventQuery.newest(
                        MIN_SCANNED_REFUSALS + 2 * state.nodes().size())
                .inNamespace(namespace.value())
                .ofKind(EventKind.REFUSAL);
        Map<Integer, GatewayEvent> latest = new TreeMap<>();
        for (GatewayEvent event : reports.events(query).events()) {
            if (event.isCertificateRefusal() || event.isTokenRefusal()) {
                event.node().ifPresent(node -> latest.putIfAbsent(node, event));
            }
        }
        latest.entrySet().removeIf(refusal -> state.node(NodeId.of(refusal.getKey()))
                .map(node -> views.of(namespace, state, node)
                        .wasActiveAfter(refusal.getValue().time()))
                .orElse(true));
        return latest;
    }
}
