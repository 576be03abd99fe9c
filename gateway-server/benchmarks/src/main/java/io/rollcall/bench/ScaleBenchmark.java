package io.rollcall.bench;

import com.google.common.io.Closer;
import io.rollcall.bench.Comparison.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;

/**
 * Measures how 10,000 nodes reconnect after their gateway is killed with SIGKILL and restarted, and another
 * tenant's latency before and during that time. The benchmark fails if any node's lease expires.
 */
record ScaleBenchmark(Testbed testbed) {
    private static final int NODES = 10_000;
    private static final int ROUNDS = 3;
    private static final Duration QUIET_TIME = Duration.ofSeconds(15);

    void measure() throws Exception {
        Comparison comparison = new Comparison();
        testbed.builds().forEach(build -> comparison.add(build.name(), samples -> restart(build, samples)));
        comparison.run(ROUNDS).print(NODES + " nodes");
    }

    private void restart(Build build, Samples samples) throws Exception {
        Path dataDir = Files.createTempDirectory(testbed.scratch(), "data");
        int port = ServerProcess.freePort();
        List<String> options = new ArrayList<>(Nodes.UNLIMITED_RATES);
        options.addAll(List.of("--port=" + port, "--heartbeat-interval=5s", "--node-timeout=60s"));
        try (Closer closer = Closer.create()) {
            ServerProcess first = closer.register(ServerProcess.gateway(build, testbed.certs(), dataDir, options));
            Nodes nodes = new Nodes(testbed.certs(), port, NODES);
            Fleet fleet = closer.register(Fleet.ofGateway(nodes));
            nodes.register((channel, id) -> fleet.keepAliveAfter(nodes.register(id), id - 1));
            fleet.awaitAcknowledgments(System.nanoTime());
            long quietUntil = System.nanoTime() + QUIET_TIME.toNanos();
            samples.add("before: another tenant's p99, ms", p99(port, () -> System.nanoTime() - quietUntil < 0));

            first.kill();
            long killedAt = System.nanoTime();
            double accepted = acceptedConnections();
            ServerProcess second = closer.register(ServerProcess.gateway(build, testbed.certs(), dataDir, options));
            FutureTask<Long> returning = new FutureTask<>(() -> {
                fleet.awaitAcknowledgments(killedAt);
                return System.nanoTime();
            });
            Thread.ofPlatform().daemon().start(returning);
            samples.add("after kill -9: another tenant's p99, ms", p99(port, () -> !returning.isDone()));
            long backAt = returning.get();
            samples.add("after kill -9: resident memory, MiB", second.residentMebibytes());
            samples.add("after kill -9: CPU per node, ms", second.cpuMicros() / 1e3 / NODES);
            samples.add("after kill -9: accepted TCP connections", acceptedConnections() - accepted);
            // The gateway never acknowledges a heartbeat of an expired session. One more acknowledged heartbeat from
            // each node therefore proves that no session has expired.
            fleet.awaitAcknowledgments(backAt);
            fleet.close();
            samples.add("after kill -9: time until all are back, s", (backAt - killedAt) / 1e9);
        }
    }

    private double p99(int port, BooleanSupplier isMeasuring) throws IOException {
        try (Bystander bystander = new Bystander(testbed.certs(), port)) {
            bystander.register();
            return Bystander.percentile(bystander.sendHeartbeatsWhile(isMeasuring), 99);
        }
    }

    /**
     * Returns the number of TCP connections that this machine has accepted (the counter tcpPassiveOpens of RFC 4022).
     * Each TLS handshake needs a new connection, so this is an upper bound on the number of handshakes.
     */
    private static double acceptedConnections() throws IOException {
        String counters = Files.readString(Path.of("/proc/net/snmp"));
        return Double.parseDouble(
                counters.substring(counters.lastIndexOf("Tcp:")).split(" ", -1)[6]);
    }
}
