package io.rollcall.server.tenant.incident;

import com.google.common.collect.Comparators;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.registry.health.Issue;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A period in which a cluster was down or degraded. The times are those of the owner's wall clock. This record is stored
 * as JSON, so renaming a component changes the stored format.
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
     * What the cluster's page said when the incident began. The text is stored, because the IDs in it may later belong
     * to other machines.
     *
     * @param code the {@link Issue#cause} of the issue
     * @param notReady the number of expected nodes that were not ready at that time
     * @param quotation the first affected node's own explanation, or null
     */
    public record Cause(
            String code,
            String summary,
            int notReady,
            @Nullable Quotation quotation) {

        /** An issue that began this shortly before an incident is more likely its cause than an older one. */
        private static final Duration RECENT = Duration.ofMinutes(2);

        /** Chooses the first of the recent issues. A member that has been missing for days is not why a cluster stops. */
        static Cause of(ClusterHealth cluster, List<Issue> issues, Instant now) {
            int notReady = cluster.expected() - cluster.ready();
            Comparator<Issue> byTime = Comparator.comparing(Issue::since);
            return issues.stream()
                    .filter(issue -> issue.since().isAfter(now.minus(RECENT)))
                    .min(byTime)
                    .or(() -> issues.stream().max(byTime))
                    .map(issue -> new Cause(issue.cause(), issue.summary(), notReady, quotationIn(issue)))
                    // An election is the only fault that may have no issue yet.
                    .orElse(new Cause("no_leader", "the cluster had no leader", notReady, null));
        }

        /** Returns whether the earlier cause was one crash of the restart loop that this cause names. */
        boolean isLoopOf(Cause earlier) {
            return code.equals("restart_loop")
                    && List.of("no_heartbeats", "rejoining", "server_failed").contains(earlier.code);
        }

        private static @Nullable Quotation quotationIn(Issue issue) {
            return issue.message().isEmpty()
                    ? null
                    : new Quotation(issue.nodes().get(0), issue.message());
        }

        /**
         * Returns whether this cause describes the same fault in more detail. The nodes of one fault are noticed seconds
         * apart, and a node may explain itself after it has failed.
         */
        boolean completes(Cause earlier) {
            boolean addsQuotation = summary.equals(earlier.summary) && earlier.quotation == null;
            return code.equals(earlier.code)
                    ? notReady > earlier.notReady || addsQuotation
                    : earlier.isTransition() && !isTransition();
        }

        /** Returns whether this cause may be another flap of the earlier fault. Any other cause must not be hidden. */
        boolean mayRepeat(Cause earlier) {
            return code.equals(earlier.code)
                    || isTransition()
                    || earlier.isTransition()
                    || isLoopOf(earlier)
                    || earlier.isLoopOf(this);
        }

        /** A node passes through these states whenever it stops or starts, so they do not say why it does. */
        private boolean isTransition() {
            return code.equals("rejoining") || (code.equals("cannot_serve") && quotation == null);
        }
    }

    /** A node's own, bounded text. Any node can send any text, so show it only as a quotation (H2). */
    public record Quotation(int node, String message) {}

    public Health health() {
        return down ? Health.DOWN : Health.DEGRADED;
    }

    boolean isOngoing() {
        return end == null;
    }

    /** The wall clock may have been set back since the start. */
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
