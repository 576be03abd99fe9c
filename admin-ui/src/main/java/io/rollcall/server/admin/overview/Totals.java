package io.rollcall.server.admin.overview;

import io.rollcall.protocol.NodeState;
import io.rollcall.server.admin.incident.IncidentFacade;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.registry.health.Health;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The numbers at the top of the overview. */
public record Totals(List<NamespaceSummary> namespaces, IncidentFacade.Counts incidents, GatewayFigures gateway) {

    /** Counts the clusters by their health. Muted clusters are left out, because {@link #muted} counts them. */
    public Map<Health, Long> clusters() {
        return namespaces.stream()
                .filter(namespace -> !namespace.areFaultsMuted())
                .collect(Collectors.groupingBy(NamespaceSummary::health, TreeMap::new, Collectors.counting()));
    }

    public long muted() {
        return namespaces.stream().filter(NamespaceSummary::areFaultsMuted).count();
    }

    public int count(NodeState state) {
        return namespaces.stream()
                .mapToInt(namespace -> namespace.cluster().count(state))
                .sum();
    }

    public int nodes() {
        return namespaces.stream().mapToInt(NamespaceSummary::nodes).sum();
    }
}
