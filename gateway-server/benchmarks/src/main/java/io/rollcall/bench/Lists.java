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
 * Measures the CPU time of a list of all nodes, on request and in the reply to a registration. The ceiling replies with the
 * same number of bytes. Meanwhile every node sends a heartbeat every ten seconds, and one node changes every second.
 */
final class Lists {
    private static final String GET_NODES = "GatewayService/GetNodes";
    private static final String REGISTER_NODE = "GatewayService/RegisterNode";
    private static final int CONNECTIONS = 4;
    private static final int IN_FLIGHT = 4;
    private static final Duration WARM_UP = Duration.ofSeconds(8);

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    Lists(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Lists of " + Nodes.MOST + " nodes" + Comparison.MEDIANS,
                "method",
                "server",
                "CPU µs each",
                "gateway / server");
        try (Closer closer = Closer.create()) {
            List<Gateway> gateways = new ArrayList<>();
            for (Build build : builds) {
                gateways.add(closer.register(new Gateway(build)));
            }
            compare(gateways, GET_NODES, connection -> new byte[0], table);
            // A repeated registration changes nothing, so its cost is the cost of the list.
            compare(gateways, REGISTER_NODE, Nodes::repeated, table);
            for (Gateway gateway : gateways) {
                gateway.heartbeats.requireSuccess();
            }
        }
        return table;
    }

    private void compare(List<Gateway> gateways, String method, Load.Requests requests, Table table) throws Exception {
        int bytes = ClientCalls.blockingUnaryCall(
                gateways.get(0).nodes.channels().get(0),
                RawMethod.of(method, RawMethod.LENGTH),
                CallOptions.DEFAULT,
                requests.of(0));
        try (ServerProcess ceiling = ServerProcess.ceiling(certs, bytes);
                Nodes clients = new Nodes(certs, ceiling.port(), CONNECTIONS)) {
            Map<String, Caller> callers = new LinkedHashMap<>();
            for (Gateway gateway : gateways) {
                callers.put(gateway.name, caller(gateway.server, gateway.nodes, method, requests));
            }
            callers.put(CeilingServer.NAME, caller(ceiling, clients, method, requests));
            String label = method.substring(method.indexOf('/') + 1) + ", " + bytes / 1024 + " KiB";
            Caller.compare(callers, WARM_UP, table, label);
        }
    }

    private static Caller caller(ServerProcess server, Nodes nodes, String method, Load.Requests requests) {
        return new Caller(
                server, () -> Load.closedLoop(nodes.channels().subList(0, CONNECTIONS), method, requests, IN_FLIGHT));
    }

    /** A gateway with its nodes. */
    private final class Gateway implements Closeable {
        private final String name;
        private final ServerProcess server;
        private final Nodes nodes;
        private final Load heartbeats;
        private final ScheduledExecutorService changes = Executors.newSingleThreadScheduledExecutor();

        Gateway(Build build) throws IOException, InterruptedException {
            name = build.name();
            List<String> options = new ArrayList<>(Nodes.MAY_BE_SILENT);
            options.addAll(Nodes.UNLIMITED_RATES);
            options.addAll(List.of("--quota-unread", "1GiB"));
            server = ServerProcess.gateway(build, certs, scratch.resolve(name), options);
            nodes = new Nodes(certs, server.port(), Nodes.MOST);
            nodes.register();
            heartbeats = Load.paced(nodes.channels(), Heartbeats.HEARTBEAT, Nodes::heartbeat, 100);
            AtomicInteger turn = new AtomicInteger();
            var unused = changes.scheduleAtFixedRate(() -> change(turn.incrementAndGet()), 1, 1, TimeUnit.SECONDS);
        }

        private void change(int turn) {
            var unused = nodes.stub(Nodes.MOST) // none of the callers
                    .registerNode(Nodes.registration(Nodes.MOST, "turn-" + turn)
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
