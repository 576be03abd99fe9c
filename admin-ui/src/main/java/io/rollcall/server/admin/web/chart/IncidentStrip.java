package io.rollcall.server.admin.web.chart;

import com.google.common.collect.Comparators;
import io.rollcall.server.admin.view.IncidentReport;
import io.rollcall.server.registry.health.Health;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A bar that shows a namespace's incidents of the last 24 hours. Positions are percentages of the bar's width.
 *
 * @param recordedFrom the position at which the recording of incidents began; there is no data to the left of it
 * @param marks the colored sections of the bar, in drawing order. The most severe are drawn last, so that an
 *     overlapping section does not hide a short outage.
 */
public record IncidentStrip(TimeAxis axis, double recordedFrom, List<Mark> marks) {
    /** The period that the strip and the overview's list of incidents cover. */
    public static final Duration LENGTH = Duration.ofHours(24);

    /**
     * The time axis advances in steps of this length, so that the strip usually stays the same when the page refreshes.
     */
    private static final Duration STEP = Duration.ofMinutes(5);

    private static final Duration TICK_INTERVAL = Duration.ofHours(6);

    /**
     * The minimum width of a mark, in percent. Without it, an incident of one minute would be narrower than a pixel.
     */
    private static final double MIN_WIDTH = 0.6;

    /**
     * The distance from each end of the axis, in percent, within which no label is drawn, because it would be cut off.
     */
    private static final double LABEL_MARGIN = 6;

    public record Mark(IncidentReport.Period period, double x, double width) {}

    public static IncidentStrip of(IncidentReport report, Instant now) {
        Instant end = roundUp(now, STEP);
        TimeAxis axis = new TimeAxis(end.minus(LENGTH), end);
        List<Mark> marks = report.periods().stream()
                .filter(period -> period.lastsBeyond(axis.start()))
                .sorted(Comparator.<IncidentReport.Period, Health>comparing(IncidentReport.Period::health)
                        .reversed())
                .map(period -> mark(period, axis))
                .toList();
        return new IncidentStrip(axis, axis.percent(Comparators.max(report.recordedSince(), axis.start())), marks);
    }

    private static Mark mark(IncidentReport.Period period, TimeAxis axis) {
        double x = Math.min(axis.percent(period.start()), 100 - MIN_WIDTH);
        double width = axis.percent(period.end().orElse(axis.end())) - x;
        return new Mark(period, x, Math.max(MIN_WIDTH, Math.round(10 * width) / 10.0));
    }

    /** Returns the times at which the time axis has a label. They are six hours apart. */
    public List<Instant> ticks() {
        return Stream.iterate(
                        roundUp(axis.start(), TICK_INTERVAL), axis.end()::isAfter, tick -> tick.plus(TICK_INTERVAL))
                .filter(tick -> axis.percent(tick) > LABEL_MARGIN && axis.percent(tick) < 100 - LABEL_MARGIN)
                .toList();
    }

    private static Instant roundUp(Instant time, Duration step) {
        return Instant.ofEpochSecond((time.getEpochSecond() / step.toSeconds() + 1) * step.toSeconds());
    }
}
