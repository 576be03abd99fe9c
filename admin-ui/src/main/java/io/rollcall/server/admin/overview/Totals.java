package io.rollcall.server.admin.overview;

import io.rollcall.server.admin.chart.Sparkline;
import io.rollcall.server.admin.page.Formats;
import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.NamespaceHistory;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.Samples;
import io.rollcall.server.admin.view.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The numbers at the top of the overview.
 *
 * @param problems the number of namespaces whose worst issue has the severity "problem"
 * @param warnings the number of namespaces whose worst issue has the severity "warning"
 * @param unhealthyHistory the number of suspected or failed nodes at each sampling time in the last hour
 * @param failedHistory the number of failed nodes at each sampling time in the last hour
 * @param heartbeats the number of heartbeats in each interval, summed over all namespaces
 * @param showsLatency whether the user may see the call latency, which covers all namespaces
 * @param certificateExpiresIn the time until the gateway's certificate expires
 */
public record Totals(
        int namespaces,
        long problems,
        long warnings,
        int active,
        int suspected,
        int failed,
        Samples unhealthyHistory,
        Samples failedHistory,
        Samples heartbeats,
        GatewayHistory gateway,
        boolean showsLatency,
        Duration certificateExpiresIn) {

    static Totals of(
            List<NamespaceSummary> namespaces,
            Collection<NamespaceHistory> histories,
            GatewayHistory gateway,
            boolean showsLatency,
            Instant certificateExpiry,
            Instant now) {
        return new Totals(
                namespaces.size(),
                count(namespaces, Severity.PROBLEM),
                count(namespaces, Severity.WARNING),
                namespaces.stream().mapToInt(NamespaceSummary::active).sum(),
                namespaces.stream().mapToInt(NamespaceSummary::suspected).sum(),
                namespaces.stream().mapToInt(NamespaceSummary::failed).sum(),
                Samples.sum(histories.stream()
                        .flatMap(history -> Stream.of(history.suspected(), history.failed()))
                        .toList()),
                Samples.sum(histories.stream().map(NamespaceHistory::failed).toList()),
                Samples.sum(histories.stream().map(NamespaceHistory::heartbeats).toList()),
                gateway,
                showsLatency,
                Duration.between(now, certificateExpiry));
    }

    private static long count(List<NamespaceSummary> namespaces, Severity worst) {
        return namespaces.stream()
                .filter(namespace -> namespace.worstSeverity().equals(Optional.of(worst)))
                .count();
    }

    public int nodes() {
        return active + suspected + failed;
    }

    public Sparkline unhealthyLine() {
        return Sparkline.of(unhealthyHistory, unhealthyScale());
    }

    public Sparkline failedLine() {
        return Sparkline.of(failedHistory, unhealthyScale());
    }

    /**
     * Returns the y axis range for the chart of unhealthy nodes. The range is at least 5% of the node count, so that a
     * few unhealthy nodes in a large fleet do not look like a major outage.
     */
    private int unhealthyScale() {
        return Math.max(Math.max(1, nodes() / 20), unhealthyHistory.largest());
    }

    /**
     * Returns the heartbeats per second during the latest sampling interval, such as "603" or "5.8", or empty if there
     * are no samples yet.
     */
    public Optional<String> heartbeatRate() {
        if (heartbeats.size() == 0) {
            return Optional.empty();
        }
        return Optional.of(
                Formats.decimal(heartbeats.last() / (double) gateway.interval().toSeconds()));
    }

    public Sparkline heartbeatLine() {
        return Sparkline.of(heartbeats);
    }

    /**
     * Returns the gateway's most recent p99 call latency in milliseconds, such as "1.8", or empty if there were no
     * calls in the last hour.
     */
    public Optional<String> latencyMillis() {
        Samples micros = gateway.latencyMicros();
        return IntStream.iterate(micros.size() - 1, i -> i >= 0, i -> i - 1)
                .map(micros::get)
                .filter(value -> value >= 0)
                .mapToObj(value -> Formats.decimal(value / 1_000.0))
                .findFirst();
    }

    public Sparkline latencyLine() {
        return Sparkline.of(gateway.latencyMicros());
    }

    /** Returns the period that the sparklines cover. */
    public Duration window() {
        return gateway.interval()
                .multipliedBy(
                        Math.max(heartbeats.size(), gateway.latencyMicros().size()));
    }

    /** Returns whether the gateway's certificate expires within 14 days. */
    public boolean isCertificateExpiringSoon() {
        return certificateExpiresIn.compareTo(Duration.ofDays(14)) < 0;
    }
}
