package io.rollcall.server.admin.view;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The time filter of a query for events. Pages show times in whole seconds, so a period includes all of its first and
 * last second.
 *
 * @param from the first second, or empty to start at the oldest event
 * @param to the last second, or empty to end at the newest event
 */
public record EventPeriod(Optional<Instant> from, Optional<Instant> to) {
    public static final EventPeriod ALWAYS = new EventPeriod(Optional.empty(), Optional.empty());

    public EventPeriod {
        from = from.map(time -> time.truncatedTo(ChronoUnit.SECONDS));
        to = to.map(time -> time.truncatedTo(ChronoUnit.SECONDS));
    }

    /** Returns whether the period ends before it starts, so that it contains no event. */
    public boolean isReversed() {
        return from.isPresent() && to.isPresent() && to.get().isBefore(from.get());
    }

    /** Returns the lowest {@linkplain EventId#number number} of an event in the period. */
    public long firstNumber() {
        return from.map(time -> TimeUnit.SECONDS.toMicros(time.getEpochSecond()))
                .orElse(0L);
    }

    /**
     * Returns the exclusive upper bound of this period, as an event ID. The IDs of all events in the period are below
     * this bound, and those of later events are not.
     */
    EventId end() {
        return new EventId(
                "",
                to.map(time -> TimeUnit.SECONDS.toMicros(time.getEpochSecond() + 1))
                        .orElse(Long.MAX_VALUE));
    }
}
