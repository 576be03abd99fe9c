package io.rollcall.server.admin.overview;

import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;

import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.chart.ChartFacade;
import io.rollcall.server.admin.web.chart.TimeAxis;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A timeline of the last hour's leaders, with one row per namespace and one band (a colored bar) for each period of
 * leadership. Namespaces that currently have no leader come first, then those with the most leader changes. Namespaces
 * that had no leader at any time are omitted.
 *
 * @param more the number of namespaces that are not shown
 */
public record LeaderTimeline(TimeAxis axis, List<Row> rows, int more) {
    static final int MAX_ROWS = 10;
    static final int MAX_BANDS = 8;

    /** One namespace's row of the timeline, with its periods of leadership ordered oldest first. */
    public record Row(String namespace, List<Band> bands) {
        private boolean isLeaderless() {
            return bands.get(bands.size() - 1).kind().equals("none");
        }

        /** Returns a text description of this row for screen readers. */
        public String description() {
            return String.join("; ", bands.stream().map(Band::title).toList());
        }
    }

    /**
     * A period on the timeline.
     *
     * @param kind the band's style: {@code none} for no leader, {@code before} for the time before the first leader, or
     *     {@code many} for older changes merged into one band. A leader's band has one of the colors {@code l0} to
     *     {@code l3}, chosen so that adjacent bands differ.
     * @param x the start, in percent of the axis
     * @param width the width, in percent of the axis
     * @param label the text for a wide band
     * @param shortLabel the text for a narrow band
     * @param title the full description, shown as a tooltip
     */
    public record Band(String kind, double x, double width, String label, String shortLabel, String title) {
        /**
         * Returns the CSS class for this band's width, which determines how much text the band shows. From widest to
         * narrowest, the classes are {@code wide}, {@code middle}, {@code small} and {@code narrow}.
         */
        public String widthClass() {
            return width >= 40 ? "wide" : width >= 18 ? "middle" : width >= 6 ? "small" : "narrow";
        }
    }

    static LeaderTimeline of(Map<String, NamespaceHistory> histories, ChartFacade facade, Instant now) {
        Map<String, List<LeaderSpan>> withLeaders = new TreeMap<>();
        histories.forEach((name, history) -> {
            if (history.leaders().stream().anyMatch(span -> span.node().isPresent())) {
                withLeaders.put(name, history.leaders());
            }
        });
        Instant earliest = withLeaders.values().stream()
                .map(spans -> spans.get(0).since())
                .min(naturalOrder())
                .orElse(now);
        TimeAxis axis = TimeAxis.covering(earliest, now);
        List<Row> rows = withLeaders.entrySet().stream()
                .map(entry -> new Row(
                        entry.getKey(),
                        bands(
                                entry.getValue(),
                                axis,
                                span -> facade.machineName(
                                        entry.getKey(), span.node().orElseThrow(), span.since()))))
                .sorted(comparing((Row row) -> !row.isLeaderless())
                        .thenComparing(row -> -row.bands().size())
                        .thenComparing(Row::namespace))
                .toList();
        return new LeaderTimeline(axis, rows.stream().limit(MAX_ROWS).toList(), Math.max(0, rows.size() - MAX_ROWS));
    }

    private static List<Band> bands(
            List<LeaderSpan> spans, TimeAxis axis, Function<LeaderSpan, Optional<String>> names) {
        List<Band> bands = new ArrayList<>();
        Instant historyStart = spans.get(0).since();
        if (historyStart.isAfter(axis.start())) {
            String title = "no data before " + Formats.timestamp(historyStart);
            bands.add(band("before", axis, axis.start(), historyStart, "", "", title));
        }
        int first = Math.max(0, spans.size() - MAX_BANDS + 1);
        if (first > 0 && spans.get(first).since().isAfter(axis.start())) {
            String label = first + " earlier changes";
            bands.add(band("many", axis, historyStart, spans.get(first).since(), label, "…", label));
        }
        for (int i = first; i < spans.size(); i++) {
            Instant until = i + 1 < spans.size() ? spans.get(i + 1).since() : axis.end();
            if (until.isAfter(axis.start())) {
                bands.add(band(spans.get(i), i, axis, until, names));
            }
        }
        return bands;
    }

    private static Band band(
            LeaderSpan span, int index, TimeAxis axis, Instant until, Function<LeaderSpan, Optional<String>> names) {
        Instant from = span.since();
        if (span.node().isEmpty()) {
            boolean isBeforeFirstLeader = span.term() == 0 && index == 0;
            return isBeforeFirstLeader
                    ? band("before", axis, from, until, "none yet", "", "no leader yet")
                    : band(
                            "none",
                            axis,
                            from,
                            until,
                            "no leader",
                            "none",
                            "no leader since " + Formats.timestamp(from));
        }
        int node = span.node().getAsInt();
        String label = "node " + node
                + names.apply(span).map(name -> " (" + name + ")").orElse("")
                + (span.term() == 0 ? "" : ", term " + Formats.number(span.term()));
        String kind = "l" + (node % 2 * 2 + index % 2);
        return band(
                kind, axis, from, until, label, Integer.toString(node), label + ", since " + Formats.timestamp(from));
    }

    private static Band band(
            String kind, TimeAxis axis, Instant from, Instant until, String label, String shortLabel, String title) {
        double x = axis.percent(from);
        // Enforce a minimum width, so that the band of a short-lived leader is still visible.
        return new Band(
                kind, x, Math.max(0.2, Math.round(10 * (axis.percent(until) - x)) / 10.0), label, shortLabel, title);
    }
}
