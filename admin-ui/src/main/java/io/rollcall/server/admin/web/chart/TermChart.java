package io.rollcall.server.admin.web.chart;

import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A step chart of a namespace's Raft term over time, with the lowest term at the bottom. The chart has the same size as
 * a {@link Sparkline}.
 *
 * <pre>
 *   term 42              ┌────
 *   term 41     ┌╌╌╌┌────┘         (dashed: there was no leader)
 *   term 40 ────┘
 * </pre>
 *
 * @param withLeader the SVG path of the periods with a leader, including the vertical steps
 * @param leaderless the SVG path of the periods without a leader
 */
public record TermChart(String withLeader, String leaderless) {

    /**
     * Creates the chart from a namespace's leadership periods, ordered oldest first. The time before the first leader
     * is not drawn.
     */
    public static TermChart of(List<LeaderSpan> spans, TimeAxis axis) {
        List<LeaderSpan> visible = IntStream.range(0, spans.size())
                .filter(i -> i + 1 == spans.size() || spans.get(i + 1).since().isAfter(axis.start()))
                .mapToObj(spans::get)
                .dropWhile(span -> span.node().isEmpty() && span.term() == 0)
                .toList();
        long lowest = visible.stream().mapToLong(LeaderSpan::term).min().orElse(0);
        long highest = visible.stream().mapToLong(LeaderSpan::term).max().orElse(0);
        SvgPath withLeader = new SvgPath();
        SvgPath leaderless = new SvgPath();
        double previousY = 0;
        for (int i = 0; i < visible.size(); i++) {
            LeaderSpan span = visible.get(i);
            Instant until = i + 1 < visible.size() ? visible.get(i + 1).since() : axis.end();
            double x = x(span.since(), axis);
            // If the term never changed, draw the line in the middle of the chart.
            double y = lowest == highest ? Sparkline.HEIGHT / 2.0 : Sparkline.y(span.term() - lowest, highest - lowest);
            if (i > 0 && visible.get(i - 1).term() != span.term()) {
                withLeader.moveTo(x, previousY).verticalTo(y);
            }
            (span.node().isPresent() ? withLeader : leaderless).moveTo(x, y).horizontalTo(x(until, axis));
            previousY = y;
        }
        return new TermChart(withLeader.toString(), leaderless.toString());
    }

    private static double x(Instant time, TimeAxis axis) {
        return Sparkline.WIDTH * axis.percent(time) / 100;
    }
}
