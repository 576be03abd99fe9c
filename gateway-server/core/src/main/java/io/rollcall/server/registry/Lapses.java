package io.rollcall.server.registry;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * A series of occasions on which a node stopped serving, without a stable run in between. A node that keeps failing and
 * recovering may be ready whenever someone looks, so a long series counts as one continuing fault (H1). For example,
 * for a node that is unready for 45 s of every minute:
 *
 * <pre>
 *   0:00  first lapse
 *   4:00  fifth lapse    the series is a fault, which began at 0:00
 *   9:45  last recovery  the fault ends at 11:45, after twice the average time between lapses
 * </pre>
 *
 * @param count the number of lapses, at least 1
 * @param first the wall-clock time at which the first lapse began
 * @param last the wall-clock time at which the latest lapse began
 */
public record Lapses(int count, Instant first, Instant last) {
    /** A node counts as stable once it has served for this long. A later lapse begins a new series. */
    static final Duration MIN_STABLE_RUN = Duration.ofMinutes(10);

    private static final int LAPSES_PER_FAULT = 5;

    /**
     * Returns the time at which the series will no longer be a fault, provided that the node keeps serving. Returns
     * empty if the series is too short to be a fault.
     *
     * @param excused the number of lapses that planned work may explain
     * @param servingSince when the node last recovered
     */
    public Optional<Instant> faultEnd(int excused, Instant servingSince) {
        if (count - excused < LAPSES_PER_FAULT) {
            return Optional.empty();
        }
        Duration period = Duration.between(first, last).dividedBy(count - 1);
        return Optional.of(servingSince.plus(Comparators.min(period.multipliedBy(2), MIN_STABLE_RUN)));
    }
}
