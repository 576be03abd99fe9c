package io.rollcall.server.admin.web.chart;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The time range of a chart. */
public record TimeAxis(Instant start, Instant end) {
    private static final List<Duration> LENGTHS =
            List.of(Duration.ofMinutes(5), Duration.ofMinutes(15), Duration.ofHours(1));
    private static final int STEPS = 60;

    /**
     * Returns the shortest axis (5, 15 or 60 minutes) that reaches back to {@code earliest}, or the 60-minute axis if
     * none does. It ends at the current time, rounded up to a sixtieth of its length, so that a chart with unchanged data
     * usually looks the same after a refresh.
     */
    public static TimeAxis covering(Instant earliest, Instant now) {
        Duration length = LENGTHS.stream()
                .filter(candidate -> earliest.isAfter(now.minus(candidate)))
                .findFirst()
                .orElse(LENGTHS.getLast());
        long step = length.toSeconds() / STEPS;
        Instant end = Instant.ofEpochSecond((now.getEpochSecond() / step + 1) * step);
        return new TimeAxis(end.minus(length), end);
    }

    public Duration length() {
        return Duration.between(start, end);
    }

    /**
     * Returns the position of {@code time} as a percentage of the axis length, rounded to one decimal. A time outside the
     * axis is moved to its nearer end.
     */
    public double percent(Instant time) {
        double fraction = (double) Duration.between(start, time).toMillis() / length().toMillis();
        return Math.clamp(Math.round(1_000 * fraction) / 10.0, 0, 100);
    }
}
