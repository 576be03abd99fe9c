package io.rollcall.server.admin.web.chart;

import io.rollcall.server.admin.view.Samples;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/**
 * The time range of a chart. The axis advances in steps of one sixtieth of its length, and ends at the current time
 * rounded up to the next step. A chart with unchanged data therefore usually looks the same after a refresh.
 */
public record TimeAxis(Instant start, Instant end) {
    private static final List<Duration> LENGTHS =
            List.of(Duration.ofMinutes(5), Duration.ofMinutes(15), Duration.ofHours(1));
    private static final int STEPS = 60;

    /**
     * Returns the shortest axis (5, 15 or 60 minutes) that reaches back to {@code earliest}, or the 60-minute axis if
     * none does.
     */
    public static TimeAxis covering(Instant earliest, Instant now) {
        Duration length = LENGTHS.stream()
                .filter(candidate -> earliest.isAfter(now.minus(candidate)))
                .findFirst()
                .orElse(LENGTHS.get(LENGTHS.size() - 1));
        long step = length.toSeconds() / STEPS;
        Instant end = Instant.ofEpochSecond((now.getEpochSecond() / step + 1) * step);
        return new TimeAxis(end.minus(length), end);
    }

    public Duration length() {
        return Duration.between(start, end);
    }

    /**
     * Returns the position of {@code time} as a percentage of the axis length, rounded to one decimal. Returns 0 for a
     * time before the start of the axis.
     */
    public double percent(Instant time) {
        double fraction = (double) Duration.between(start, time).toMillis() / length().toMillis();
        return Math.max(0, Math.round(1_000 * fraction) / 10.0);
    }

    /**
     * Aligns samples with this axis. The result has one value for each {@code interval} from the start of the axis to
     * its end. The value is -1 where there is no sample.
     *
     * @param until the time of the last sample
     */
    public Samples align(Samples samples, Instant until, Duration interval) {
        int[] aligned = new int[Math.toIntExact(length().dividedBy(interval))];
        Arrays.fill(aligned, -1);
        long last = Duration.between(start, until).dividedBy(interval);
        for (int i = 0; i < samples.size(); i++) {
            long index = last - (samples.size() - 1 - i);
            if (index >= 0 && index < aligned.length) {
                aligned[(int) index] = samples.get(i);
            }
        }
        return Samples.of(aligned);
    }
}
