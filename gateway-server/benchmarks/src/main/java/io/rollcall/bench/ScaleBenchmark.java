package io.rollcall.bench;

import com.google.common.io.Closer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures a gateway with 10,000 connected nodes, and their return after kill -9. No node may expire. */
final class ScaleBenchmark {
    private static final int NODES = 10_000;
    private static final int ROUNDS = 2;
    private static final Duration RUN_TIME = Duration.ofSeconds(20);

    private final Comparison cpu = new Comparison();
    private final Comparison resident = new Comparison();
    private final Comparison restartCpu = new Comparison();
    private final Comparison connections = new Comparison();

    Table measure(List<Build> builds, Path certs, Path scratch) throws Exception {
        Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
        builds.forEach(build -> measurements.put(
                build.name(), () -> restart(build, certs, Files.createTempDirectory(scratch, "data"))));
        Comparison time = Comparison.of(measurements, ROUNDS);
        return Table.of(NODES + " nodes")
                .rows("CPU, % of a core", cpu)
                .rows("resident memory, MiB", resident)
                .rows("after kill -9: time until all are back, s", time)
                .rows("after kill -9: CPU per node, ms", restartCpu)
                .rows("after kill -9: accepted TCP connections", connections);
    }

    private double restart(Build build, Path certs, Path dataDir) throws Exception {
        int port = ServerProcess.freePort();
        List<String> options = new ArrayList<>(Nodes.UNLIMITED_RATES);
        options.addAll(List.of("--port=" + port, "--heartbeat-interval=5s", "--node-timeout=60s"));
        try (Closer closer = Closer.create()) {
            ServerProcess first = closer.register(ServerProcess.gateway(build, certs, dataDir, options));
            Nodes nodes = new Nodes(certs, port, NODES);
            Fleet fleet = closer.register(Fleet.ofGateway(nodes));
            nodes.register((channel, id) -> fleet.keepAliveAfter(nodes.register(id), id - 1));
            cpu.add(build.name(), first.cpuPercentDuring(RUN_TIME));
            resident.add(build.name(), first.residentMebibytes());

            first.kill();
            long killedAt = System.nanoTime();
            double accepted = acceptedConnections();
            ServerProcess second = closer.register(ServerProcess.gateway(build, certs, dataDir, options));
            fleet.awaitAcknowledgments(killedAt);
            long backAt = System.nanoTime();
            restartCpu.add(build.name(), second.cpuMicros() / 1e3 / NODES);
            connections.add(build.name(), acceptedConnections() - accepted);
            // An expired session stays expired, so one more heartbeat proves that no node has expired.
            fleet.awaitAcknowledgments(backAt);
            fleet.close();
            return (backAt - killedAt) / 1e9;
        }
    }

    /** Returns the machine's counter tcpPassiveOpens (RFC 4022), which is an upper bound on the TLS handshakes. */
    private static double acceptedConnections() throws IOException {
        String counters = Files.readString(Path.of("/proc/net/snmp"));
        return Double.parseDouble(
                counters.substring(counters.lastIndexOf("Tcp:")).split(" ", -1)[6]);
    }
}
