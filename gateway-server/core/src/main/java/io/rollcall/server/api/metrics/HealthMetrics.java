package io.rollcall.server.api.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.rollcall.process.NodeState;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.health.ClusterHealth;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Exports each cluster's health and the states of its nodes (H1). Thread-safe. */
final class HealthMetrics {

    private final Registry registry;
    private final Map<MultiGauge, Rows> gauges = new HashMap<>();

    /** Returns one namespace's series of a metric. */
    private interface Rows {
        Stream<Row<?>> of(Tags tags, ClusterHealth cluster);
    }

    HealthMetrics(MeterRegistry meters, Registry registry, Clock clock) {
        this.registry = registry;
        add(
                meters,
                "rollcall.health",
                "Always 1, labeled with the cluster's health: empty, forming, healthy, degraded or down, or unknown while this gateway's state may be outdated.",
                (tags, cluster) ->
                        Stream.of(Row.of(tags.and("health", cluster.health().label()), 1)));
        add(
                meters,
                "rollcall.health.fault.seconds",
                "Age of the oldest present fault of a degraded or down cluster. Other clusters have no series.",
                (tags, cluster) -> cluster.since().stream()
                        .map(since -> Row.of(
                                tags,
                                Math.max(
                                        0,
                                        Duration.between(since, clock.instant()).toSeconds()))));
        add(
                meters,
                "rollcall.nodes",
                "Number of listed nodes and missing members, by state: ready, joining, unready, suspected, failed or offline.",
                (tags, cluster) -> Stream.of(NodeState.values())
                        .map(state -> Row.of(tags.and("state", state.label()), cluster.count(state))));
        add(
                meters,
                "rollcall.nodes.expected",
                "Number of nodes that should be ready.",
                (tags, cluster) -> Stream.of(Row.of(tags, cluster.expected())));
    }

    private void add(MeterRegistry meters, String name, String description, Rows rows) {
        gauges.put(MultiGauge.builder(name).description(description).register(meters), rows);
    }

    void refresh() {
        Map<Tags, ClusterHealth> clusters = new HashMap<>();
        for (NamespaceRegistry namespace : registry.all()) {
            clusters.put(Tags.of("namespace", namespace.name().value()), ClusterHealth.of(registry, namespace));
        }
        gauges.forEach((gauge, rows) -> gauge.register(
                clusters.entrySet().stream()
                        .flatMap(it -> rows.of(it.getKey(), it.getValue()))
                        .toList(),
                true));
    }
}
