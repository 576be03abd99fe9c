package io.rollcall.server.admin.view;

import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.advice.Severity;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.tenant.state.Mute;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a namespace.
 *
 * @param revision the namespace's revision, which counts its changes
 * @param epoch the current epoch, which increases with each new cluster in the namespace
 * @param bootstrapPolicy {@code once} or {@code when-empty}
 * @param hasDisks whether a member of the current epoch has kept the cluster's state on disk
 * @param term the recorded Raft term, or 0 if there is none
 * @param cluster the cluster's health and the states of its nodes
 * @param mute the current mute (a period of planned work without health alerts), or empty if the cluster is not muted
 * @param issues all issues, most severe first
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
        Optional<Mute> mute,
        List<Issue> issues) {
    /**
     * The cause codes of the issues that are shown even while a cluster is muted for planned work. These issues concern
     * the gateway or credentials, so work on the cluster does not explain them.
     */
    private static final Set<String> NEVER_MUTED = Stream.concat(
                    Stream.of(AlarmType.values()).map(type -> type.name().toLowerCase(Locale.ROOT)),
                    Stream.of("store_unwritable", "clock_skew"))
            .collect(Collectors.toUnmodifiableSet());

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

    /**
     * Returns the issues that need attention, most severe first. While the cluster is muted, only the issues about the
     * gateway and about credentials remain.
     */
    public List<Issue> unmutedIssues() {
        return mute.isEmpty()
                ? issues
                : issues.stream()
                        .filter(issue -> NEVER_MUTED.contains(issue.cause()))
                        .toList();
    }

    /** Returns the highest severity of the issues that need attention, or empty if there are none. */
    public Optional<Severity> worstSeverity() {
        return unmutedIssues().stream().map(Issue::severity).min(Comparator.naturalOrder());
    }
}
