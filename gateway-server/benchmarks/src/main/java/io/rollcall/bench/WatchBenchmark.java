package io.rollcall.bench;

import com.google.common.io.Closer;
import io.rollcall.v1.WatchNodesResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how a server delivers changes to many watchers. Each watcher has its own connection. The gateway is compared
 * with three other servers: a build from another checkout (the baseline), a minimal gRPC server ({@link CeilingServer})
 * that sends equally large messages, and etcd.
 */
final class WatchBenchmark {
    private static final WatchedServer.Workload WORKLOAD = new WatchedServer.Workload(100, 50);
    private static final Duration WARM_UP = Duration.ofSeconds(30);
    private static final Duration MEASUREMENT_TIME = Duration.ofMillis(2_500);

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    WatchBenchmark(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Delivering " + WORKLOAD.perSecond() + " changes per second to each of " + WORKLOAD.watchers()
                        + " watchers" + Comparison.TITLE_SUFFIX,
                "server",
                "CPU µs per delivered change",
                "CPU time ratio (gateway / row)",
                "p99 delivery latency, ms",
                "p99 ratio (gateway / row)");
        try (Closer closer = Closer.create()) {
            Map<String, WatchedServer> servers = start(closer);
            for (WatchedServer server : servers.values()) {
                server.openWatches();
            }
            Comparison.warmUp(servers.values(), WARM_UP, WatchedServer::warmUp);
            Comparison latency = new Comparison();
            Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
            servers.forEach((name, server) -> measurements.put(name, () -> {
                double micros = server.measure(MEASUREMENT_TIME);
                latency.add(name, server.p99Millis());
                return micros;
            }));
            Comparison cpu = Comparison.of(measurements);
            for (String name : servers.keySet()) {
                table.row(
                        name,
                        cpu.median(name),
                        cpu.gatewayRatio(name),
                        latency.median(name),
                        latency.gatewayRatio(name));
            }
        }
        return table;
    }

    private Map<String, WatchedServer> start(Closer closer) throws IOException, InterruptedException {
        Map<String, WatchedServer> servers = new LinkedHashMap<>();
        for (Build build : builds) {
            Path dataDir = scratch.resolve(build.name());
            servers.put(build.name(), closer.register(GatewayWatchClient.start(build, certs, dataDir, WORKLOAD)));
        }
        WatchNodesResponse message = GatewayWatchClient.captureMessage(
                certs, servers.values().iterator().next().port());
        servers.put(CeilingServer.NAME, closer.register(CeilingWatchClient.start(certs, message, WORKLOAD)));
        if (Etcd.isInstalled()) {
            servers.put(Etcd.NAME, closer.register(EtcdWatchClient.start(certs, scratch, WORKLOAD)));
        }
        return servers;
    }
}
