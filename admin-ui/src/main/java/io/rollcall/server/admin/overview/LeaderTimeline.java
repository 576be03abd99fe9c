package io.rollcall.server.admin.overview;

import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;

import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.web.chart.Band;
import io.rollcall.server.admin.web.chart.ChartFacade;
import io.rollcall.server.admin.web.chart.LeaderBands;
import io.rollcall.server.admin.web.chart.TimeAxis;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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
            return bands.getLast().kind().equals("none");
        }

        /** Returns a text description of this row for screen readers. */
        public String description() {
            return String.join("; ", bands.stream().map(Band::title).toList());
        }
    }

    static LeaderTimeline of(List<NamespaceSummary> namespaces, ChartFacade facade, Instant now) {
        Map<String, List<LeaderSpan>> withLeaders = new TreeMap<>();
        for (NamespaceSummary namespace : namespaces) {
            List<LeaderSpan> spans = facade.leaders(namespace.name());
            if (spans.stream().anyMatch(span -> span.node().isPresent())) {
                withLeaders.put(namespace.name(), spans);
            }
        }
        Instant earliest = withLeaders.values().stream()
                .map(spans -> spans.getFirst().since())
                .min(naturalOrder())
                .orElse(now);
        TimeAxis axis = TimeAxis.covering(earliest, now);
        List<Row> rows = withLeaders.entrySet().stream()
                .map(entry -> new Row(
                        entry.getKey(), LeaderBands.of(facade, entry.getKey(), entry.getValue(), axis, MAX_BANDS)))
                .sorted(comparing((Row row) -> !row.isLeaderless())
                        .thenComparingInt(row -> -row.bands().size())
                        .thenComparing(Row::namespace))
                .toList();
        return new LeaderTimeline(axis, rows.stream().limit(MAX_ROWS).toList(), Math.max(0, rows.size() - MAX_ROWS));
    }
}
