package io.rollcall.bench;

import io.rollcall.bench.Comparison.Samples;
import io.rollcall.bench.ServerProcess.Launcher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/**
 * Measures a restart after kill -9, from the launch of the server until it has acknowledged a heartbeat from every
 * node. Each node opens a new connection but does not register again.
 */
record RestartBenchmark(Testbed testbed) {
    private static final int NODES = 2_000;

    void measure() throws Exception {
        Comparison comparison = new Comparison();
        List<Build> builds = new ArrayList<>(testbed.builds());
        builds.add(Build.withoutClassArchive());
        for (Build build : builds) {
            List<String> options = new ArrayList<>(Nodes.UNLIMITED_RATES);
            options.add("--port=" + ServerProcess.freePort());
            prepare(build.name(), () -> testbed.launch(build, options), comparison);
        }
        if (Etcd.isInstalled()) {
            int port = ServerProcess.freePort();
            prepare(Etcd.NAME, () -> Etcd.start(testbed.certs(), testbed.scratch(), port), comparison);
        }
        comparison.run().print("Server restart after kill -9, with " + NODES + " registered nodes");
    }

    /** @param launcher starts the server, always with the same port and files */
    private void prepare(String name, Launcher launcher, Comparison comparison) throws Exception {
        Target target = testbed.connect(name, launcher.launch(), NODES);
        Fleet fleet = Fleet.register(target);
        kill(target.server(), sendHeartbeats(fleet));
        comparison.add(name, samples -> restart(launcher, fleet, samples));
    }

    /**
     * Launches the server, and measures the time until it has acknowledged a heartbeat from every node.
     * Then kills the server to prepare for the next round.
     */
    private static void restart(Launcher launcher, Fleet fleet, Samples samples) throws Exception {
        long launched = System.nanoTime();
        try (ServerProcess server = launcher.launch()) {
            long untilReady = server.cpuMicros();
            List<HeartbeatStream> streams = sendHeartbeats(fleet);
            double seconds = (System.nanoTime() - launched) / 1e9;
            long totalCpu = server.cpuMicros();
            samples.add("time until every node's heartbeat is acknowledged, s", seconds);
            samples.add("total CPU time, s", totalCpu / 1e6);
            samples.add("CPU time until ready, s", untilReady / 1e6);
            samples.add("CPU time per new connection, ms", (totalCpu - untilReady) / 1e3 / NODES);
            samples.add("resident memory, MiB", server.residentMebibytes());
            kill(server, streams);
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
