package io.rollcall.bench;

import com.google.common.io.Closer;
import io.rollcall.bench.Comparison.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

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
            nodes.register((_, id) -> fleet.keepAliveAfter(nodes.register(id), id - 1));
            fleet.awaitAcknowledgments(System.nanoTime());
            BystanderProcess bystander = closer.register(new BystanderProcess(testbed.certs(), port));
            bystander.start();
            Thread.sleep(QUIET_TIME);
            bystander.stop("before", samples);

            first.kill();
            long killedAt = System.nanoTime();
            double accepted = acceptedConnections();
            ServerProcess second = closer.register(ServerProcess.gateway(build, testbed.certs(), dataDir, options));
            bystander.start();
            fleet.awaitAcknowledgments(killedAt);
            long backAt = System.nanoTime();
            bystander.stop("after kill -9", samples);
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
