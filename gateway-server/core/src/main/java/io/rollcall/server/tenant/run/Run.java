package io.rollcall.server.tenant.run;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The life of one epoch's cluster, whether or not its nodes have named their run. The times come from the wall clock of
 * the gateway that owned the namespace. This record is stored as JSON, so renaming a component changes the stored format.
 *
 * @param name null if the run has no name
 * @param end null while the run lasts, and if no gateway has recorded its end
 * @param nodes the highest number of nodes that were ready at the same time
 * @param failure the run's first failure, or null
 * @param isLost whether the run has ended without a word from its last members
 * @param revision the namespace's revision that this record describes
 */
public record Run(
        long epoch,
        @Nullable String name,
        Instant start,
        @Nullable Instant end,
        int nodes,
        @Nullable Failure failure,
        boolean isLost,
        long revision) {

    public enum Outcome {
        RUNNING,
        FINISHED,
        FAILED,
        LOST
    }

    /** The names of the constants are stored, and must not change. */
    public enum Cause {
        REPORTED("reported a failure"),
        KILLED("was killed"),
        RESTARTED("crashed and restarted"),
        SILENT("stopped sending heartbeats");

        private final String predicate;

        Cause(String predicate) {
            this.predicate = predicate;
        }
    }

    /**
     * @param message the node's own text, or empty. Show it only as a quotation (H2)
     * @param time when the gateway learned that the run had failed
     */
    public record Failure(int node, Cause cause, String message, Instant time) {}

    public Outcome outcome() {
        if (isLost) {
            return Outcome.LOST;
        } else if (end == null) {
            return Outcome.RUNNING;
        }
        return failure == null ? Outcome.FINISHED : Outcome.FAILED;
    }

    /** Returns a clause that says what went wrong first, or an empty string if nothing did. */
    public String summary() {
        if (failure != null) {
            return "node " + failure.node + " " + failure.cause.predicate;
        } else if (!isLost) {
            return "";
        }
        return end == null ? "no gateway recorded its end" : "a reset or a recovery ended its epoch";
    }

    /** Returns how long the run has lasted until {@code now}, or empty if its end is unknown. */
    public Optional<Duration> duration(Instant now) {
        return end == null && isLost
                ? Optional.empty()
                : Optional.of(Duration.between(start, Comparators.max(start, Objects.requireNonNullElse(end, now))));
    }

    /** Returns this run as it must be shown once it is known to be over, even if nobody has recorded how it ended. */
    Run asOver() {
        return end != null ? this : new Run(epoch, name, start, null, nodes, failure, true, revision);
    }

    /**
     * Combines two records of the same epoch. After a takeover, the former and the new owner have each seen a part of the
     * run, and may store their records in either order.
     */
    Run mergedWith(Run other) {
        Run older = other.revision < revision ? other : this;
        Run newer = other.revision < revision ? this : other;
        boolean olderFailedFirst =
                older.failure != null && (newer.failure == null || older.failure.time.isBefore(newer.failure.time));
        return new Run(
                epoch,
                newer.name,
                Comparators.min(start, other.start),
                newer.end,
                Math.max(nodes, other.nodes),
                olderFailedFirst ? older.failure : newer.failure,
                newer.isLost,
                newer.revision);
    }
}
