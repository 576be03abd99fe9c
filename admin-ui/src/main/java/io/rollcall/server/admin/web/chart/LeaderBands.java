package io.rollcall.server.admin.web.chart;

import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.web.Formats;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Draws the leaders of one namespace as bands. The kind of a band is {@code none} for a time without a leader,
 * {@code before} for the time before the first leader, or {@code many} for older changes that share one band. A
 * leader's band has one of the kinds {@code l0} to {@code l3}, chosen so that adjacent bands differ.
 */
public final class LeaderBands {
    private LeaderBands() {}

    /** @param spans at least one span, oldest first */
    public static List<Band> of(
            ChartFacade charts, String namespace, List<LeaderSpan> spans, TimeAxis axis, int maxBands) {
        List<Band> bands = new ArrayList<>();
        Instant start = spans.getFirst().since();
        bands.add(new Band("before", axis, axis.start(), start, "", "", "no data before " + Formats.timestamp(start)));
        int first = Math.max(0, spans.size() - maxBands + 1);
        if (first > 0) {
            String label = first + " earlier changes";
            bands.add(new Band("many", axis, start, spans.get(first).since(), label, "…", label));
        }
        for (int i = first; i < spans.size(); i++) {
            LeaderSpan span = spans.get(i);
            Instant until = i + 1 < spans.size() ? spans.get(i + 1).since() : axis.end();
            bands.add(band(span, i, axis, until, node -> charts.machineName(namespace, node, span.since())));
        }
        return bands.stream().filter(Band::isVisible).toList();
    }

    private static Band band(
            LeaderSpan span, int index, TimeAxis axis, Instant until, IntFunction<Optional<String>> machineName) {
        Instant from = span.since();
        String since = " since " + Formats.timestamp(from);
        if (span.node().isEmpty()) {
            return span.term() == 0 && index == 0
                    ? new Band("before", axis, from, until, "none yet", "", "no leader yet")
                    : new Band("none", axis, from, until, "no leader", "none", "no leader" + since);
        }
        int node = span.node().getAsInt();
        String label = "node " + node
                + machineName.apply(node).map(name -> " (" + name + ")").orElse("")
                + (span.term() == 0 ? "" : ", term " + Formats.number(span.term()));
        String kind = "l" + (node % 2 * 2 + index % 2);
        return new Band(kind, axis, from, until, label, Integer.toString(node), label + "," + since);
    }
}
