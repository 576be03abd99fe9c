package io.rollcall.server.admin.overview;

import io.rollcall.protocol.NodeState;
import io.rollcall.server.admin.view.BackupView;
import io.rollcall.server.admin.view.GatewayHistory;
import io.rollcall.server.admin.view.NamespaceSummary;
import io.rollcall.server.admin.view.Samples;
import io.rollcall.server.admin.web.Formats;
import io.rollcall.server.admin.web.chart.Sparkline;
import io.rollcall.server.registry.health.Health;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The numbers at the top of the overview.
 *
 * @param showsLatency whether the user may see the call latency, which covers all namespaces
 * @param backup the last backup, or empty if the user may not see it
 */
public record Totals(
        List<NamespaceSummary> namespaces, GatewayHistory gateway, boolean showsLatency, Optional<BackupView> backup) {

    /** Counts the clusters that have this health. Muted clusters are left out, because {@link #muted} counts them. */
    public long count(Health health) {
        return namespaces.stream()
                .filter(namespace -> namespace.health() == health && !namespace.areFaultsMuted())
                .count();
    }

    public long muted() {
        return namespaces.stream().filter(NamespaceSummary::areFaultsMuted).count();
    }

    public int count(NodeState state) {
        return namespaces.stream()
                .mapToInt(namespace -> namespace.cluster().count(state))
                .sum();
    }

    public int nodes() {
        return namespaces.stream().mapToInt(NamespaceSummary::nodes).sum();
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

    /** Returns the period that the sparkline covers. */
    public Duration window() {
        return gateway.interval().multipliedBy(gateway.latencyMicros().size());
    }
}
