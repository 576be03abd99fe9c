package io.rollcall.server.api.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.rollcall.server.cluster.ClusterStatistics;
import io.rollcall.server.cluster.forward.PeerStatistics;
import io.rollcall.server.cluster.ownership.Takeovers;
import io.rollcall.server.registry.Freshness;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Registers the metrics that exist only in a gateway cluster. These metrics have no labels for individual namespaces or
 * gateways.
 */
final class ClusterMetrics {
    private ClusterMetrics() {}

    static void register(MeterRegistry meters, ClusterStatistics cluster, Freshness freshness) {
        Gauge.builder("rollcall.cluster.slots.owned", cluster.slots()::ownedCount)
                .description("Number of slots (groups of namespaces) that this gateway owns. The sum over all gateways"
                        + " is normally 64. The value is 0 once the gateway has been cut off from etcd for"
                        + " cluster-lease-ttl plus cluster-grace.")
                .register(meters);
        for (Takeovers.Cause cause : Takeovers.Cause.values()) {
            FunctionCounter.builder("rollcall.cluster.slot.takeovers", cluster.takeovers(), it -> it.count(cause))
                    .description("Total number of slots taken over, by cause: handover or failover. In a failover, the"
                            + " previous owner lost its etcd lease.")
                    .tag("cause", label(cause))
                    .register(meters);
        }
        Gauge.builder("rollcall.cluster.replica.lag", () -> freshness.age().toMillis() / 1000.0)
                .description("Age of this gateway's state in seconds while it is stale, and otherwise 0.")
                .baseUnit("seconds")
                .register(meters);
        Gauge.builder("rollcall.cluster.replica.behind", () -> freshness.isBehind() ? 1 : 0)
                .description("Whether this gateway is stale and lacks a change that a peer has (1) or not (0). The"
                        + " gateway refuses to serve while this is 1.")
                .register(meters);
        Map<String, Timer> etcdTimers = new ConcurrentHashMap<>();
        cluster.timeEtcdRequests(method -> {
            Timer timer = etcdTimers.computeIfAbsent(method, _ -> etcdTimer(meters, method));
            Timer.Sample sample = Timer.start(meters);
            return () -> sample.stop(timer);
        });
    }

    private static Timer etcdTimer(MeterRegistry meters, String method) {
        return LatencyHistogram.builder(
                        "rollcall.etcd.request.duration",
                        "Duration of requests to etcd in seconds, including failed requests, by method. Watches are not"
                                + " measured.")
                .tag("method", method)
                .register(meters);
    }

    static void register(MeterRegistry meters, PeerStatistics peers) {
        for (PeerStatistics.CallType type : PeerStatistics.CallType.values()) {
            FunctionCounter.builder("rollcall.cluster.forwarded.calls", peers, it -> it.forwarded(type))
                    .description("Total number of calls forwarded to other gateways, by type: write, heartbeat or"
                            + " console_action. Retries are included.")
                    .tag("type", label(type))
                    .register(meters);
        }
        for (boolean isReachable : new boolean[] {true, false}) {
            Gauge.builder("rollcall.cluster.peers", () -> peers.peers(isReachable))
                    .description("Number of other running gateways, by status: reachable or"
                            + " unreachable from this gateway.")
                    .tag("status", isReachable ? "reachable" : "unreachable")
                    .register(meters);
        }
    }

    private static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
