package io.rollcall.server.admin.view;

import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.registry.health.Issue;
import io.rollcall.server.registry.health.Severity;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The state of a namespace.
 *
 * @param revision the namespace's revision, which counts its changes
 * @param epoch the current epoch, which increases each time the bootstrap starts over
 * @param bootstrapPolicy {@code once} or {@code when-empty}
 * @param hasDisks whether a member of the current epoch has kept the cluster's state on disk
 * @param term the recorded Raft term, or 0 if there is none
 * @param cluster the health, and the states of the nodes
 * @param issues the issues that need an administrator's attention, most severe first
 */
public record NamespaceSummary(
        String name,
        long revision,
        long epoch,
        BootstrapPhase bootstrap,
        String bootstrapPolicy,
        boolean hasDisks,
        Optional<LeaderView> leader,
        long term,
        Optional<Conflict> conflict,
        ClusterHealth cluster,
        List<Issue> issues) {
    /** Two nodes were reported as the leader. The fields are those of the proto message {@code LeaderConflict}. */
    public record Conflict(long term, int leaderId, int claimantId, int reportedBy) {}

    public NamespaceSummary {
        issues = List.copyOf(issues);
    }

    /** Returns the total number of nodes, regardless of their state. */
    public int nodes() {
        return cluster.total();
    }

    /** Returns the name of the current epoch's run, or empty if it has none. */
    public Optional<String> run() {
        return Optional.ofNullable(cluster.state().bootstrap().run());
    }

    public Health health() {
        return cluster.health();
    }

    /** Returns the highest severity of any issue, or empty if there are no issues. */
    public Optional<Severity> worstSeverity() {
        return issues.stream().map(Issue::severity).min(Comparator.naturalOrder());
    }
}
