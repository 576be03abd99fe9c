package io.rollcall.server.tenant.incident;

import com.google.common.collect.Comparators;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.store.records.AddedField;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A period in which a cluster was down or degraded. The times come from the wall clock of the gateway that owned the
 * namespace. This record is stored as JSON, so renaming a component changes the stored format.
 *
 * @param down whether the cluster was down, and not only degraded
 * @param end null while the incident lasts
 * @param muteReason the reason of the mute during which the incident began, or null
 * @param worst the cause that affected the most nodes during the incident, or null if that is {@code cause}
 */
public record Incident(
        boolean down,
        Instant start,
        @Nullable Instant end,
        Cause cause,
        @Nullable String muteReason,
        @AddedField @Nullable Cause worst) {

    public Incident {
        worst = worst != null && worst.extent() > cause.extent() ? worst : null;
    }

    /**
     * Returns an observation of a cluster that is down or degraded, as an ongoing incident that starts now.
     *
     * @param previous the incident before this one, if there is one
     */
    static Incident observed(
            ClusterHealth cluster,
            List<Issue> issues,
            Optional<Incident> previous,
            Instant now,
            @Nullable String muteReason) {
        Cause worst = issues.stream()
                .filter(issue ->
                        previous.filter(it -> it.accountsFor(issue, now)).isEmpty())
                .max(Comparator.comparingInt(issue -> issue.affected().size()))
                .map(issue -> Cause.of(cluster, issue))
                .orElse(null);
        return new Incident(
                cluster.health() == Health.DOWN, now, null, Cause.of(cluster, issues, now), muteReason, worst);
    }

    /**
     * The cause of an incident, copied from the issue (a problem that the gateway has diagnosed) that best explained
     * the cluster's health when the incident began. The issue's text is stored instead of being generated when it is
     * shown, because the node IDs in it may by then belong to other machines.
     *
     * @param code the {@link Issue#cause} of the issue
     * @param notReady the number of expected nodes that were not ready when the incident began
     * @param quotation the explanation that the first affected node has sent, or null
     * @param nodes the number of nodes that this cause affected, or null if it is unknown
     */
    public record Cause(
            String code,
            String summary,
            int notReady,
            @Nullable Quotation quotation,
            @AddedField @Nullable Integer nodes) {

        /** An issue that began at most this long before an incident is a more likely cause than an older issue. */
        private static final Duration RECENT = Duration.ofMinutes(2);

        /**
         * Chooses the issue that most likely caused an incident. If any issues began in the last two minutes, the
         * earliest of them is chosen, and otherwise the most recent issue. Old issues are unlikely causes: a member
         * that has been missing for days is not the reason why a cluster stops now.
         */
        static Cause of(ClusterHealth cluster, List<Issue> issues, Instant now) {
            Comparator<Issue> byTime = Comparator.comparing(Issue::since);
            return issues.stream()
                    .filter(issue -> issue.since().isAfter(now.minus(RECENT)))
                    .min(byTime)
                    .or(() -> issues.stream().max(byTime))
                    .map(issue -> of(cluster, issue))
                    // The cluster is unhealthy, but the list of issues is empty. Only a missing leader can have this
                    // effect, because its issue may be held back to give the nodes time for an election.
                    .orElse(new Cause("no_leader", "the cluster had no leader", notReady(cluster), null, 0));
        }

        private static Cause of(ClusterHealth cluster, Issue issue) {
            return new Cause(
                    issue.cause(),
                    issue.summary(),
                    notReady(cluster),
                    quotationIn(issue),
                    issue.affected().size());
        }

        private static int notReady(ClusterHealth cluster) {
            return cluster.expected() - cluster.ready();
        }

        private int extent() {
            return Objects.requireNonNullElse(nodes, notReady);
        }

        /**
         * Returns whether this cause is a series of failures, and {@code earlier} is one of the causes that a single
         * such failure produces. The two may then describe the same fault.
         */
        boolean isLoopOf(Cause earlier) {
            return switch (code) {
                case "restart_loop" ->
                    List.of("no_heartbeats", "rejoining", "reported_failure").contains(earlier.code);
                case "flapping" -> List.of("no_heartbeats", "cannot_serve").contains(earlier.code);
                default -> false;
            };
        }

        private static @Nullable Quotation quotationIn(Issue issue) {
            return issue.message().isEmpty()
                    ? null
                    : new Quotation(issue.nodes().getFirst(), issue.message());
        }

        /**
         * Returns whether this cause describes the same fault as the earlier one, but in more detail. Details can
         * arrive late: nodes that fail together are noticed seconds apart, and a node may send its explanation after
         * its failure.
         */
        boolean completes(Cause earlier) {
            boolean addsQuotation = summary.equals(earlier.summary) && earlier.quotation == null;
            return code.equals(earlier.code)
                    ? notReady > earlier.notReady || addsQuotation
                    : earlier.isTransition() && !isTransition();
        }

        /**
         * Returns whether this cause may be a recurrence of the earlier fault, so that both can be merged into one
         * incident. An incident shows only its first and its worst cause, so merging an unrelated fault into it
         * could hide that fault.
         */
        boolean mayRepeat(Cause earlier) {
            return code.equals(earlier.code)
                    || isTransition()
                    || earlier.isTransition()
                    || isLoopOf(earlier)
                    || earlier.isLoopOf(this);
        }

        /**
         * Returns whether the cause is only a state that a node passes through whenever it stops or starts. Such a
         * cause does not explain why the node stopped.
         */
        private boolean isTransition() {
            return code.equals("rejoining") || (code.equals("cannot_serve") && quotation == null);
        }
    }

    /** A node's own explanation, limited in length. A node can send any text, so show it only as a quotation (H2). */
    public record Quotation(int node, String message) {}

    public Health health() {
        return down ? Health.DOWN : Health.DEGRADED;
    }

    boolean isOngoing() {
        return end == null;
    }

    /** Returns whether an issue is left over from this incident, and has not grown since. */
    private boolean accountsFor(Issue issue, Instant now) {
        return issue.since().isBefore(Objects.requireNonNullElse(end, now))
                && issue.affected().size() <= worstOrFirst().extent();
    }

    /** Returns a copy that has ended. The end is never before the start, even if the wall clock was set back. */
    Incident endingAt(Instant time) {
        return new Incident(down, start, Comparators.max(start, time), cause, muteReason, worst);
    }

    Incident resumed() {
        return new Incident(down, start, null, cause, muteReason, worst);
    }

    Incident startingAt(Instant time) {
        return new Incident(down, time, end, cause, muteReason, worst);
    }

    Incident with(Cause other) {
        return new Incident(down, start, end, other, muteReason, worst);
    }

    /** Returns a copy that also has the worst cause of another part of the same incident. */
    Incident including(Incident other) {
        Cause max = Comparators.max(worstOrFirst(), other.worstOrFirst(), Comparator.comparingInt(Cause::extent));
        return new Incident(down, start, end, cause, muteReason, max);
    }

    private Cause worstOrFirst() {
        return Objects.requireNonNullElse(worst, cause);
    }

    /** Describes the first cause, and the worst one if that is another. */
    public String summary() {
        return cause.summary() + (worst == null ? "" : "; at the worst point, " + worst.summary());
    }
}
