package io.rollcall.server.api.registry;

import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.v1.ClusterSummary;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** Converts a cluster's health to its protobuf message. */
final class HealthMessages {

    /**
     * The maximum number of nodes that a health summary lists as not ready. The limit keeps the reply below the default
     * maximum message size of gRPC clients.
     */
    private static final int MAX_NODES = 1_000;

    private HealthMessages() {}

    static ClusterSummary of(ClusterHealth cluster, List<Issue> issues) {
        ClusterSummary.Builder message = ClusterSummary.newBuilder()
                .setHealth(cluster.health().label())
                .setExpected(cluster.expected())
                .setSoftware(cluster.software())
                .putAllNodes(cluster.counts());
        cluster.since().map(Instant::toString).ifPresent(message::setSince);
        cluster.notReady()
                .limit(MAX_NODES)
                .forEach(node -> message.addNotReadyBuilder()
                        .setNodeId(node.id())
                        .setState(node.state().label())
                        .setReason(node.reason().code())
                        .setSince(node.since().toString())
                        .setAddress(node.address())
                        .setMessage(node.message()));
        issues.forEach(issue -> message.addIssuesBuilder()
                .setSeverity(issue.severity().name().toLowerCase(Locale.ROOT))
                .setCause(issue.cause())
                .setSummary(issue.summary())
                .setSince(issue.since().toString())
                .setConsequence(issue.consequence())
                .setRemedy(issue.remedy())
                .setLastResort(issue.lastResort())
                .addAllNodes(issue.nodes())
                .setMessage(issue.message()));
        return message.build();
    }
}
