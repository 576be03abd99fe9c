package io.rollcall.server.tenant.incident;

import com.google.common.collect.Comparators;
import io.rollcall.server.registry.advice.Issue;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A period in which a cluster was down or degraded. The times come from the wall clock of the gateway that owned the
 * namespace. This record is stored as JSON, so renaming a component changes the stored format.
 *
 * @param down whether the cluster was down, and not only degraded
 * @param end null while the incident lasts
 * @param muteReason the reason of the mute during which the incident began, or null
 */
public record Incident(
        boolean down,
        Instant start,
        @Nullable Instant end,
        Cause cause,
        @Nullable String muteReason) {

    /**
     * The cause of an incident, copied from the issue (a problem that the gateway has diagnosed) that best explained
     * the cluster's health when the incident began. The issue's text is stored instead of being generated when it is
     * shown, because the node IDs in it may by then belong to other machines.
     *
     * @param code the {@link Issue#cause} of the issue
     * @param notReady the number of expected nodes that were not ready when the incident began
     * @param quotation the explanation that the first affected node has sent, or null
     */
    public record Cause(
            String code,
            String summary,
            int notReady,
            @Nullable Quotation quotation) {

        /** An issue that began at most this long before an incident is a more likely cause than an older issue. */
        private static final Duration RECENT = Duration.ofMinutes(2);

        /**
         * Chooses the issue that most likely caused an incident. If any issues began in the last two minutes, the
         * earliest of them is chosen, and otherwise the most recent issue. Old issues are unlikely causes: a member
         * that has been missing for days is not the reason why a cluster stops now.
         */
        static Cause of(ClusterHealth cluster, List<Issue> issues, Instant now) {
            int notReady = cluster.expected() - cluster.ready();
            Comparator<Issue> byTime = Comparator.comparing(Issue::since);
            return issues.stream()
                    .filter(issue -> issue.since().isAfter(now.minus(RECENT)))
                    .min(byTime)
                    .or(() -> issues.stream().max(byTime))
                    .map(issue -> new Cause(issue.cause(), issue.summary(), notReady, quotationIn(issue)))
                    // The cluster is unhealthy, but the list of issues is empty. Only a missing leader can have this
                    // effect, because its issue may be held back to give the nodes time for an election.
                    .orElse(new Cause("no_leader", "the cluster had no leader", notReady, null));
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
                    : new Quotation(issue.nodes().get(0), issue.message());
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
         * incident. An incident shows only one cause, so merging an unrelated fault into it would hide that fault.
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

    /** Returns a copy that has ended. The end is never before the start, even if the wall clock was set back. */
    Incident endingAt(Instant time) {
        return new Incident(down, start, Comparators.max(start, time), cause, muteReason);
    }

    Incident resumed() {
        return new Incident(down, start, null, cause, muteReason);
    }

    Incident startingAt(Instant time) {
        return new Incident(down, time, end, cause, muteReason);
    }

    Incident with(Cause other) {
        return new Incident(down, start, end, other, muteReason);
    }
}
