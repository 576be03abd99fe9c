package io.rollcall.server.registry;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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
 * <p>A lapse begins when a node crashes, becomes unready or is suspected. The series continues across a crash and the
 * restart that follows it, and ends with an orderly stop. All times are wall-clock times.
 *
 * @param first when the first lapse began
 * @param latest when each of the last five lapses began, oldest first; or fewer, but at least one
 */
public record Lapses(Instant first, List<Instant> latest) {
    /** A node counts as stable once it has served for this long. A later lapse begins a new series. */
    static final Duration MIN_STABLE_RUN = Duration.ofMinutes(10);

    private static final int LAPSES_PER_FAULT = 5;

    public Lapses {
        latest = List.copyOf(latest);
    }

    static Lapses beginningAt(Instant now) {
        return new Lapses(now, List.of(now));
    }

    Lapses withOneAt(Instant now) {
        Stream<Instant> kept = latest.stream().skip(latest.size() < LAPSES_PER_FAULT ? 0 : 1);
        return new Lapses(first, Stream.concat(kept, Stream.of(now)).toList());
    }

    public Instant last() {
        return latest.getLast();
    }

    /**
     * Returns the time at which the series will no longer be a fault, provided that the node keeps serving. Returns
     * empty if the series is too short to be a fault.
     *
     * @param excusedUntil the lapses up to this time do not count
     * @param servingSince when the node last recovered
     */
    public Optional<Instant> faultEnd(Instant excusedUntil, Instant servingSince) {
        if (latest.size() < LAPSES_PER_FAULT || !latest.getFirst().isAfter(excusedUntil)) {
            return Optional.empty();
        }
        Duration period = Duration.between(latest.getFirst(), last()).dividedBy(LAPSES_PER_FAULT - 1);
        return Optional.of(servingSince.plus(Comparators.min(period.multipliedBy(2), MIN_STABLE_RUN)));
    }
}
