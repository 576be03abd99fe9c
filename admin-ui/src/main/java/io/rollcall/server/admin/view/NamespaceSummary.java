package io.rollcall.server.admin.view;

import io.rollcall.admin.ClusterTypes.LeaderConflict;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.incident.Mute;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a namespace.
 *
 * @param revision the namespace's revision, which counts its changes
 * @param epoch the current epoch, which increases with each new cluster in the namespace
 * @param hasDisks whether a member of the current epoch has kept the cluster's state on disk
 * @param term the recorded Raft term, or 0 if there is none
 * @param cluster the cluster's health and the states of its nodes
 * @param mute the current mute (a period of planned work without health alerts), or empty if the cluster is not muted
 * @param isThrowaway whether the namespace is deleted when it is idle
 * @param areFaultsMuted the result of {@link io.rollcall.server.tenant.incident.Mutes#hidesFaults}
 * @param issues all issues, most severe first
 */
public record NamespaceSummary(
        String name,
        long revision,
        long epoch,
        BootstrapPhase bootstrap,
        BootstrapPolicy policy,
        boolean hasDisks,
        Optional<LeaderView> leader,
        long term,
        Optional<LeaderConflict> conflict,
        ClusterHealth cluster,
        Optional<Mute> mute,
        boolean isThrowaway,
        boolean areFaultsMuted,
        List<Issue> issues) {
    /** The causes that a mute hides, because planned work or a canceled job explains them. */
    private static final Set<String> MUTED_CAUSES = Stream.concat(
                    Stream.of(NodeHealth.Reason.values())
                            .filter(NodeHealth.Reason::isFault)
                            .map(NodeHealth.Reason::code),
                    Stream.of("refused", "restart_loop", "flapping", "no_leader"))
            .collect(Collectors.toUnmodifiableSet());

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

    /** Returns {@code once} or {@code when-empty}. */
    public String bootstrapPolicy() {
        return policy.wireName();
    }

    public Health health() {
        return cluster.health();
    }

    /** Returns the issues that need attention, most severe first. */
    public List<Issue> unmutedIssues() {
        return issues.stream()
                .filter(issue -> !areFaultsMuted
                        || !MUTED_CAUSES.contains(issue.cause())
                        || issue.isRefusalOfUnknownCallers(cluster))
                .toList();
    }

    /** Returns the highest severity of the issues that need attention, or empty if there are none. */
    public Optional<Severity> worstSeverity() {
        return unmutedIssues().stream().map(Issue::severity).min(Comparator.naturalOrder());
    }
}
