package io.rollcall.bench;

import com.google.common.io.Closer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;

/**
 * Measures a restart after kill -9, from the launch of the server until it has acknowledged a heartbeat from every
 * node. Each node opens a new connection but does not register again.
 */
final class RestartBenchmark {
    private static final int NODES = 2_000;

    private final Comparison cpu = new Comparison();
    private final Comparison cpuUntilReady = new Comparison();
    private final Comparison cpuPerConnection = new Comparison();
    private final Comparison resident = new Comparison();
    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    RestartBenchmark(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    /** Starts a server, always with the same port and files. */
    private interface Launcher {
        ServerProcess launch() throws IOException;
    }

    Table measure() throws Exception {
        try (Closer closer = Closer.create()) {
            Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
            for (Build build : builds) {
                measurements.put(build.name(), prepareGateway(build, closer));
            }
            Build withoutArchive = Build.withoutClassArchive();
            measurements.put(withoutArchive.name(), prepareGateway(withoutArchive, closer));
            if (Etcd.isInstalled()) {
                measurements.put(Etcd.NAME, prepareEtcd(closer));
            }
            Comparison acknowledged = Comparison.of(measurements);
            return Table.of("Server restart after kill -9, with " + NODES + " registered nodes")
                    .rows("time until every node's heartbeat is acknowledged, s", acknowledged)
                    .rows("total CPU time, s", cpu)
                    .rows("CPU time until ready, s", cpuUntilReady)
                    .rows("CPU time per new connection, ms", cpuPerConnection)
                    .rows("resident memory, MiB", resident);
        }
    }

    private Comparison.Measurement prepareGateway(Build build, Closer closer) throws IOException, InterruptedException {
        int port = ServerProcess.freePort();
        List<String> options = new ArrayList<>(Nodes.UNLIMITED_RATES);
        options.add("--port=" + port);
        Launcher launcher = () -> ServerProcess.gateway(build, certs, scratch.resolve(build.name()), options);
        try (ServerProcess gateway = launcher.launch()) {
            Fleet fleet = closer.register(Fleet.registerWithGateway(certs, Nodes.NAMESPACE, NODES, port));
            kill(gateway, sendHeartbeats(fleet));
            return () -> restart(build.name(), launcher, fleet);
        }
    }

    private Comparison.Measurement prepareEtcd(Closer closer) throws IOException, InterruptedException {
        int port = ServerProcess.freePort();
        Launcher launcher = () -> Etcd.start(certs, scratch, port);
        try (ServerProcess etcd = launcher.launch()) {
            Fleet fleet = closer.register(Fleet.registerWithEtcd(certs, Nodes.NAMESPACE, NODES, port));
            kill(etcd, sendHeartbeats(fleet));
            return () -> restart(Etcd.NAME, launcher, fleet);
        }
    }

    /**
     * Launches the server, and returns the number of seconds until it has acknowledged a heartbeat from every node.
     * Then kills the server to prepare for the next round.
     */
    private double restart(String name, Launcher launcher, Fleet fleet) throws IOException, InterruptedException {
        long launched = System.nanoTime();
        try (ServerProcess server = launcher.launch()) {
            long untilReady = server.cpuMicros();
            List<HeartbeatStream> streams = sendHeartbeats(fleet);
            double seconds = (System.nanoTime() - launched) / 1e9;
            long totalCpu = server.cpuMicros();
            cpu.add(name, totalCpu / 1e6);
            cpuUntilReady.add(name, untilReady / 1e6);
            cpuPerConnection.add(name, (totalCpu - untilReady) / 1e3 / NODES);
            resident.add(name, server.residentMebibytes());
            kill(server, streams);
            return seconds;
        }
    }

    /** Opens a stream for each node, and waits until each stream has received an acknowledgment. */
    private static List<HeartbeatStream> sendHeartbeats(Fleet fleet) throws IOException, InterruptedException {
        List<HeartbeatStream> streams = new ArrayList<>();
        List<Future<?>> replies = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            streams.add(fleet.openStream(node));
            replies.add(streams.get(node).send());
        }
        for (Future<?> reply : replies) {
            Nodes.await(reply);
        }
        return streams;
    }

    /** Waits until every stream has closed, so that no node reuses a dead connection in the next round. */
    private static void kill(ServerProcess server, List<HeartbeatStream> streams)
            throws IOException, InterruptedException {
        server.kill();
        for (HeartbeatStream stream : streams) {
            Nodes.await(stream.whenClosed());
        }
    }
}
