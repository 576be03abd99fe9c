package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.view.GatewayView;
import io.rollcall.server.admin.view.NamespaceDetail;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceHistory.LeaderSpan;
import io.rollcall.server.admin.view.Samples;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.chart.ColumnChart;
import io.rollcall.server.admin.web.chart.Sparkline;
import io.rollcall.server.admin.web.chart.TermChart;
import io.rollcall.server.admin.web.chart.TimeAxis;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Charts of a namespace's last hour on a common time axis. A gateway restart discards the sampled values but keeps the
 * history of Raft terms, so the term chart can reach further back than the others:
 *
 * <pre>
 *                     gateway restart ┐
 *   heartbeats chart    (no samples)  ╭─╮╭─────
 *   term chart        ─────────────────────────
 * </pre>
 *
 * @param interval the time between two samples
 * @param recordedSince the time at which the first sample was or will be taken
 * @param nodeTimeout the time without a heartbeat after which a lease expires
 */
public record HourCharts(
        NamespaceHistory history,
        Duration interval,
        TimeAxis axis,
        Instant recordedSince,
        Duration nodeTimeout,
        GatewayView gateway) {

    static HourCharts of(
            NamespaceHistory history, Duration interval, NamespaceDetail detail, GatewayView gateway, Instant now) {
        Instant recordedSince = history.sampledAt()
                .minus(interval.multipliedBy(history.heartbeats().size() - 1L));
        Instant earliest = history.leaders().stream()
                .filter(span -> span.term() > 0)
                .map(LeaderSpan::since)
                .findFirst()
                .filter(recordedSince::isAfter)
                .orElse(recordedSince);
        return new HourCharts(
                history, interval, TimeAxis.covering(earliest, now), recordedSince, detail.nodeTimeout(), gateway);
    }

    /** Returns whether any node joined or left during the recorded period. */
    public boolean hasNodes() {
        return Samples.sum(List.of(history.joined(), history.left())).largest() > 0;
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

    public Sparkline heartbeats() {
        return Sparkline.of(
                aligned(history.heartbeats()), withHeadroom(history.heartbeats().largest()));
    }

    /**
     * Returns a y axis maximum slightly above the largest value. Without this headroom, a constant series would fill
     * the whole chart and look like a solid box.
     */
    private static int withHeadroom(int largest) {
        return Math.toIntExact(Math.max(1, largest * 9L / 8));
    }

    /**
     * Returns the heartbeats per second during the latest sampling interval, such as "5.8", or empty if there are no
     * samples yet.
     */
    public Optional<String> rate() {
        return newest(history.heartbeats()).map(this::perSecond);
    }

    public String highestRate() {
        return perSecond(history.heartbeats().largest());
    }

    private String perSecond(int heartbeats) {
        return Formats.decimal(heartbeats / (double) interval.toSeconds());
    }

    public Sparkline heartbeatAge() {
        return Sparkline.of(aligned(history.heartbeatAgeMillis()), heartbeatAgeRange());
    }

    /**
     * Returns the y coordinate of the horizontal line that marks the node timeout on the {@link #heartbeatAge} chart.
     */
    public double timeoutLine() {
        return Sparkline.y(nodeTimeout.toMillis(), heartbeatAgeRange());
    }

    private int heartbeatAgeRange() {
        return withHeadroom(Math.max(
                Math.toIntExact(nodeTimeout.toMillis()),
                history.heartbeatAgeMillis().largest()));
    }

    /**
     * Returns the latest 99th percentile of the nodes' heartbeat ages, formatted like "3.2 s". A node's heartbeat age
     * is the time since its last heartbeat. Returns empty if there are no active or suspected nodes.
     */
    public Optional<String> currentHeartbeatAge() {
        return newest(history.heartbeatAgeMillis())
                .filter(millis -> millis >= 0)
                .map(millis -> Formats.age(Duration.ofMillis(millis)));
    }

    private static Optional<Integer> newest(Samples samples) {
        return samples.size() == 0 ? Optional.empty() : Optional.of(samples.last());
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
