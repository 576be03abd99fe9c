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
 * Measures changes that many watchers get, each on its own connection. Beside the gateway: the baseline, a ceiling that
 * sends as many bytes, and etcd.
 */
final class Watches {
    private static final WatchedServer.Audience AUDIENCE = new WatchedServer.Audience(100, 50);
    private static final Duration WARM_UP = Duration.ofSeconds(15);
    private static final Duration TIME = Duration.ofMillis(2_500);

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    Watches(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                AUDIENCE.perSecond() + " changes per second to each of " + AUDIENCE.watchers() + " watchers"
                        + Comparison.MEDIANS,
                "server",
                "CPU µs per delivery",
                "gateway / server",
                "p99 ms",
                "gateway / server");
        try (Closer closer = Closer.create()) {
            Map<String, WatchedServer> servers = start(closer);
            for (WatchedServer server : servers.values()) {
                server.warmUp(WARM_UP);
            }
            Comparison latency = new Comparison();
            Map<String, Comparison.Figure> figures = new LinkedHashMap<>();
            servers.forEach((name, server) -> figures.put(name, () -> {
                double micros = server.measure(TIME);
                latency.add(name, server.p99Millis());
                return micros;
            }));
            Comparison cpu = Comparison.of(figures);
            for (String name : servers.keySet()) {
                table.row(name, cpu.median(name), cpu.gatewayTo(name), latency.median(name), latency.gatewayTo(name));
            }
        }
        return table;
    }

    private Map<String, WatchedServer> start(Closer closer) throws IOException, InterruptedException {
        Map<String, WatchedServer> servers = new LinkedHashMap<>();
        for (Build build : builds) {
            Path dataDir = scratch.resolve(build.name());
            servers.put(build.name(), closer.register(GatewayWatching.start(build, certs, dataDir, AUDIENCE)));
        }
        WatchNodesResponse message = GatewayWatching.message(
                certs, servers.values().iterator().next().port());
        servers.put(CeilingServer.NAME, closer.register(CeilingWatching.start(certs, message, AUDIENCE)));
        if (Etcd.isInstalled()) {
            servers.put(Etcd.NAME, closer.register(EtcdWatching.start(certs, scratch, AUDIENCE)));
        }
        return servers;
    }
}
