package io.rollcall.server.admin.web.chart;

import java.time.Instant;

/**
 * A period on a timeline, which is drawn as a colored bar.
 *
 * @param kind selects the bar's color in the style sheet
 * @param label the text for a wide bar
 * @param shortLabel the text for a narrow bar
 * @param title the full description
 */
public record Band(
        String kind, TimeAxis axis, Instant from, Instant until, String label, String shortLabel, String title) {
    /** Without this minimum, in percent, a short period would be narrower than a pixel. */
    private static final double MIN_WIDTH = 0.3;

    public boolean isVisible() {
        return until.isAfter(axis.start());
    }

    /** Returns the start, in percent of the axis. */
    public double x() {
        return Math.min(axis.percent(from), 100 - MIN_WIDTH);
    }

    /** Returns the width, in percent of the axis. */
    public double width() {
        return Math.max(MIN_WIDTH, Math.round(10 * (axis.percent(until) - x())) / 10.0);
    }

    /** Returns the CSS class for this band's width, which determines how much text the band shows. */
    public String widthClass() {
        double width = width();
        return width >= 40 ? "wide" : width >= 18 ? "middle" : width >= 6 ? "small" : "narrow";
    }
}
