package io.rollcall.bench;

import com.google.common.io.Closer;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.rollcall.v1.HeartbeatResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Measures a restart after kill -9, from the launch of the server until it has acknowledged a heartbeat from every
 * node. Each node opens a new connection but does not register again. The reported CPU time includes JIT compilation.
 */
final class RestartBenchmark {
    private static final int NODES = 2_000;
    private static final int TIMEOUT_SECONDS = 120;

    private final Comparison cpu = new Comparison();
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

    /** Checks whether a heartbeat reply is an acknowledgment, which shows that the node is still registered. */
    private interface ReplyCheck {
        boolean isAcknowledgement(byte[] reply) throws IOException;
    }

    /**
     * The simulated nodes that connect to one server, and how they send heartbeats. The gRPC method, the requests and
     * the reply check all depend on the kind of server.
     */
    private record Fleet(Nodes nodes, String method, Load.Requests heartbeats, ReplyCheck check) {}

    Table measure() throws Exception {
        try (Closer closer = Closer.create()) {
            Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
            for (Build build : builds) {
                measurements.put(build.name(), prepareGateway(build, closer));
            }
            if (Etcd.isInstalled()) {
                measurements.put(Etcd.NAME, prepareEtcd(closer));
            }
            Comparison acknowledged = Comparison.of(measurements);
            Table table = new Table(
                    "Server restart after kill -9, with " + NODES + " registered nodes" + Comparison.TITLE_SUFFIX,
                    "metric",
                    "server",
                    "value",
                    "ratio (gateway / row)");
            BiConsumer<String, Comparison> addRows = (label, values) -> measurements
                    .keySet()
                    .forEach(name -> table.row(label, name, values.median(name), values.gatewayRatio(name)));
            addRows.accept("time until every node's heartbeat is acknowledged, s", acknowledged);
            addRows.accept("total CPU time, s", cpu);
            addRows.accept("CPU time per new connection, ms", cpuPerConnection);
            addRows.accept("resident memory, MiB", resident);
            return table;
        }
    }

    private Comparison.Measurement prepareGateway(Build build, Closer closer) throws IOException, InterruptedException {
        int port = ServerProcess.freePort();
        List<String> options = new ArrayList<>(Nodes.UNLIMITED_RATES);
        options.add("--port=" + port);
        Launcher launcher = () -> ServerProcess.gateway(build, certs, scratch.resolve(build.name()), options);
        Nodes nodes = closer.register(new Nodes(certs, port, NODES));
        Fleet fleet = new Fleet(
                nodes, HeartbeatBenchmark.KEEP_ALIVE, Nodes::heartbeat, reply -> HeartbeatResponse.parseFrom(reply)
                        .getStatus()
                        .equals("acknowledged"));
        try (ServerProcess gateway = launcher.launch()) {
            nodes.register();
            new Streams(fleet).kill(gateway);
        }
        return () -> restart(build.name(), launcher, fleet);
    }

    private Comparison.Measurement prepareEtcd(Closer closer) throws IOException, InterruptedException {
        int port = ServerProcess.freePort();
        Launcher launcher = () -> Etcd.start(certs, scratch, port);
        Nodes nodes = closer.register(Nodes.withoutTokens(certs, port, NODES));
        try (ServerProcess etcd = launcher.launch()) {
            Fleet fleet = new Fleet(nodes, Etcd.KEEP_ALIVE, Etcd.registerAll(nodes), EtcdCalls::isRenewed);
            new Streams(fleet).kill(etcd);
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
            long cpuUntilReady = server.cpuMicros();
            Streams streams = new Streams(fleet);
            double seconds = (System.nanoTime() - launched) / 1e9;
            long totalCpu = server.cpuMicros();
            cpu.add(name, totalCpu / 1e6);
            cpuPerConnection.add(name, (totalCpu - cpuUntilReady) / 1e3 / NODES);
            resident.add(name, server.residentMebibytes());
            streams.kill(server);
            return seconds;
        }
    }

    /** One heartbeat stream for each node. */
    private static final class Streams {
        private final CountDownLatch unacknowledged = new CountDownLatch(NODES);
        private final CountDownLatch open = new CountDownLatch(NODES);

        /** Opens the streams, and waits until each has received an acknowledgment. */
        Streams(Fleet fleet) throws IOException, InterruptedException {
            MethodDescriptor<byte[], byte[]> method = RawMethod.of(fleet.method, RawMethod.BYTES);
            for (int i = 0; i < NODES; i++) {
                ManagedChannel channel = fleet.nodes.channels().get(i);
                ClientCall<byte[], byte[]> call = channel.newCall(method, CallOptions.DEFAULT.withWaitForReady());
                call.start(listener(fleet.check), new Metadata());
                call.request(1);
                call.sendMessage(fleet.heartbeats.of(i));
            }
            await(unacknowledged, "received no heartbeat acknowledgment");
        }

        private ClientCall.Listener<byte[]> listener(ReplyCheck check) {
            return new ClientCall.Listener<>() {
                @Override
                public void onMessage(byte[] reply) {
                    try {
                        if (check.isAcknowledgement(reply)) {
                            unacknowledged.countDown();
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }

                @Override
                public void onClose(Status status, Metadata trailers) {
                    open.countDown();
                }
            };
        }

        /**
         * Kills the server and waits until every stream has closed, so that no node reuses a dead connection in the
         * next round.
         */
        void kill(ServerProcess server) throws IOException, InterruptedException {
            server.kill();
            await(open, "did not disconnect");
        }

        private static void await(CountDownLatch nodes, String problem) throws IOException, InterruptedException {
            if (!nodes.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(nodes.getCount() + " nodes " + problem + " within " + TIMEOUT_SECONDS + " s");
            }
        }
    }
}
