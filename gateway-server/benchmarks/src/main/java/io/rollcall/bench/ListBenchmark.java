package io.rollcall.bench;

import com.google.common.io.Closer;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures the CPU time of listing all nodes, both with GetNodes and in the reply to a registration. For comparison, a
 * minimal gRPC server ({@link CeilingServer}) replies with the same number of bytes. In the background, every node
 * sends a heartbeat every ten seconds, and one node changes every second.
 */
final class ListBenchmark {
    private static final String GET_NODES = "GatewayService/GetNodes";
    private static final String REGISTER_NODE = "GatewayService/RegisterNode";
    private static final int CONNECTIONS = 4;
    private static final int IN_FLIGHT = 4;
    private static final int MIN_BYTES_PER_NODE = 100;
    private static final Duration WARM_UP = Duration.ofSeconds(16);

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    ListBenchmark(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Listing " + Nodes.DEFAULT_COUNT + " nodes" + Comparison.TITLE_SUFFIX,
                "method",
                "server",
                "CPU µs per call",
                "CPU time ratio (gateway / row)");
        try (Closer closer = Closer.create()) {
            List<Gateway> gateways = new ArrayList<>();
            for (Build build : builds) {
                gateways.add(closer.register(new Gateway(build)));
            }
            compare(gateways, GET_NODES, connection -> new byte[0], table);
            // Repeating an identical registration changes no state, so this measures only the cost of the node list in
            // the reply.
            compare(gateways, REGISTER_NODE, Nodes::repeatedRegistration, table);
            for (Gateway gateway : gateways) {
                gateway.heartbeats.requireSuccess();
            }
        }
        return table;
    }

    private void compare(List<Gateway> gateways, String method, Load.Requests requests, Table table) throws Exception {
        int bytes = gateways.get(0).replyBytes(method, requests);
        try (ServerProcess ceiling = ServerProcess.ceiling(certs, bytes);
                Nodes clients = new Nodes(certs, ceiling.port(), CONNECTIONS)) {
            Map<String, LoadTarget> targets = new LinkedHashMap<>();
            for (Gateway gateway : gateways) {
                targets.put(gateway.name, target(gateway.server, gateway.nodes, method, requests));
            }
            targets.put(CeilingServer.NAME, target(ceiling, clients, method, requests));
            String label = method.substring(method.indexOf('/') + 1) + ", " + bytes / 1024 + " KiB";
            LoadTarget.compare(targets, WARM_UP, table, label);
            for (Gateway gateway : gateways) {
                if (gateway.replyBytes(method, requests) < Nodes.DEFAULT_COUNT * MIN_BYTES_PER_NODE) {
                    throw new IOException(gateway.name + " does not list all nodes in its reply to " + method);
                }
            }
        }
    }

    private static LoadTarget target(ServerProcess server, Nodes nodes, String method, Load.Requests requests) {
        return new LoadTarget(
                server, () -> Load.closedLoop(nodes.channels().subList(0, CONNECTIONS), method, requests, IN_FLIGHT));
    }

    /** A gateway with registered nodes and background traffic. */
    private final class Gateway implements Closeable {
        private final String name;
        private final ServerProcess server;
        private final Nodes nodes;
        private final Load heartbeats;
        private final ScheduledExecutorService changes = Executors.newSingleThreadScheduledExecutor();

        Gateway(Build build) throws IOException, InterruptedException {
            name = build.name();
            List<String> options = new ArrayList<>(Nodes.LONG_TIMEOUTS);
            options.addAll(Nodes.UNLIMITED_RATES);
            options.addAll(List.of("--quota-buffered-bytes", "1GiB"));
            server = ServerProcess.gateway(build, certs, scratch.resolve(name), options);
            nodes = new Nodes(certs, server.port(), Nodes.DEFAULT_COUNT);
            nodes.register();
            heartbeats = Load.paced(nodes.channels(), HeartbeatBenchmark.HEARTBEAT, Nodes::heartbeat, 100);
            AtomicInteger turn = new AtomicInteger();
            changes.scheduleAtFixedRate(() -> change(turn.incrementAndGet()), 1, 1, TimeUnit.SECONDS);
        }

        int replyBytes(String method, Load.Requests requests) {
            return ClientCalls.blockingUnaryCall(
                    nodes.channels().get(0),
                    RawMethod.of(method, RawMethod.LENGTH),
                    CallOptions.DEFAULT,
                    requests.of(0));
        }

        private void change(int turn) {
            // Change the last node, because that node makes none of the measured calls.
            var unused = nodes.stub(Nodes.DEFAULT_COUNT)
                    .registerNode(Nodes.registration(Nodes.DEFAULT_COUNT, "turn-" + turn)
                            .setNodesLimit(0)
                            .build());
        }

        @Override
        public void close() throws IOException {
            changes.shutdownNow();
            heartbeats.close();
            nodes.close();
            server.close();
        }
    }
}
