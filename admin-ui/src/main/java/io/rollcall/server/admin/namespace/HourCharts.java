package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.view.Samples;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.chart.ColumnChart;
import io.rollcall.server.admin.web.chart.TermChart;
import io.rollcall.server.admin.web.chart.TimeAxis;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Charts of a namespace's last hour on a common time axis. A gateway restart discards the sampled values but keeps the
 * history of Raft terms, so the term chart can reach further back than the chart of joins and leaves:
 *
 * <pre>
 *                     gateway restart ┐
 *   joins chart         (no samples)  ╭─╮╭─────
 *   term chart        ─────────────────────────
 * </pre>
 *
 * @param interval the time between two samples
 * @param recordedSince the time at which the first sample was or will be taken
 */
public record HourCharts(
        NamespaceHistory history, Duration interval, TimeAxis axis, Instant recordedSince, GatewayView gateway) {

    static HourCharts of(NamespaceHistory history, Duration interval, GatewayView gateway, Instant now) {
        Instant recordedSince =
                history.sampledAt().minus(interval.multipliedBy(history.joined().size() - 1L));
        Instant earliest = history.leaders().stream()
                .filter(span -> span.term() > 0)
                .map(LeaderSpan::since)
                .findFirst()
                .filter(recordedSince::isAfter)
                .orElse(recordedSince);
        return new HourCharts(history, interval, TimeAxis.covering(earliest, now), recordedSince, gateway);
    }

    /** Returns whether any node joined or left during the recorded period. */
    public boolean hasNodes() {
        return history.joined().largest() > 0 || history.left().largest() > 0;
    }

    /**
     * Returns the percentage of the time axis that lies before the first sample and therefore has no data. A percentage
     * below 1 is returned as 0.
     */
    public double unrecorded() {
        double percent = Math.min(100, axis.percent(recordedSince));
        return percent < 1 ? 0 : percent;
    }

    /**
     * Returns whether the gateway started during the charted period, in which case the start of that period has no
     * samples.
     */
    public boolean startedWithinAxis() {
        return gateway.startedAt().isAfter(axis.start());
    }

    private Samples aligned(Samples samples) {
        return axis.align(samples, history.sampledAt(), interval);
    }

    public ColumnChart changes() {
        return ColumnChart.of(aligned(history.joined()), aligned(history.left()));
    }

    public String joined() {
        return Formats.number(history.joined().stream().asLongStream().sum());
    }

    public String left() {
        return Formats.number(history.left().stream().asLongStream().sum());
    }

    public TermChart terms() {
        return TermChart.of(history.leaders(), axis);
    }

    /** Returns the number of times that the Raft term changed during the charted period. */
    public int elections() {
        List<LeaderSpan> spans = history.leaders();
        return (int) IntStream.range(1, spans.size())
                .filter(i -> spans.get(i).since().isAfter(axis.start())
                        && spans.get(i).term() != spans.get(i - 1).term())
                .count();
    }
}
