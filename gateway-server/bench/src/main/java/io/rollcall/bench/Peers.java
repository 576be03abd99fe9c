package io.rollcall.bench;

import com.google.common.io.Closer;
import io.grpc.ManagedChannel;
import io.rollcall.v1.HeartbeatRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Measures calls to an edge, a gateway that does not decide. Its heartbeats stand beside those to the owner and beside etcd's
 * keep-alive of a lease; its lists beside those of a gateway that is alone.
 */
final class Peers {
    private static final String HEARTBEAT = "GatewayService/Heartbeat";
    private static final String EDGE = "edge";
    private static final String DIRECT = "direct";
    private static final String ETCD = "etcd";
    private static final int ROUNDS = 8;
    private static final int ONE_BY_ONE = 2_000;
    private static final int TTL_SECONDS = 600;
    private static final int MOST_CONNECTIONS = 64;
    private static final Duration WARM_UP = Duration.ofMillis(300);
    private static final Duration TIME = Duration.ofSeconds(2);

    private record Way(String method, int connections, int inFlight) {
        Load load(Nodes nodes, Load.Requests requests) {
            return Load.closedLoop(nodes.channels().subList(0, connections), method, requests, inFlight);
        }

        void warmUp(Server server, Load.Requests requests) throws IOException, InterruptedException {
            try (Load load = load(server.nodes, requests)) {
                WarmUp.run(server.process, load::run);
            }
        }

        /** @param others whose CPU counts, too */
        Comparison.Figure cost(Server called, Load.Requests requests, Server... others) {
            List<ServerProcess> all = Stream.concat(Stream.of(called), Stream.of(others))
                    .map(Server::process)
                    .toList();
            return () -> {
                try (Load load = load(called.nodes, requests)) {
                    return load.cpuMicros(all, WARM_UP, TIME);
                }
            };
        }

        @Override
        public String toString() {
            return method.replaceFirst(".*/", "") + ", " + connections + " × " + inFlight + " in flight";
        }
    }

    private record Server(ServerProcess process, Nodes nodes) {}

    /** A stream has one heartbeat under way, as that of a node has. */
    private static final List<Way> HEARTBEATS = List.of(
            new Way(HEARTBEAT, 4, 16),
            new Way(HEARTBEAT, MOST_CONNECTIONS, 1),
            new Way("rollcall.v1.GatewayService/KeepAlive", MOST_CONNECTIONS, 1));

    private static final Way LISTS = new Way("GatewayService/GetNodes", 4, 4);

    private final Path certs;
    private final Path scratch;

    Peers(Path certs, Path scratch) {
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Calls to a gateway that does not decide; CPU of it and of the owner, and the median of " + ROUNDS
                        + " ratios with their range",
                "",
                "by the edge µs",
                "direct µs",
                "ratio",
                "target",
                "etcd's keep-alive µs",
                "ratio to it (0.33)");
        if (!Etcd.isInstalled()) {
            return table.row(ETCD, "not installed");
        }
        try (Closer closer = Closer.create()) {
            ServerProcess store = closer.register(Etcd.start(certs, Files.createTempDirectory(scratch, "etcd")));
            Path filled = Files.createTempDirectory(scratch, "alone");
            FilledStore.make(filled, Nodes.MOST);
            FilledStore.copy(filled, Etcd.address(certs, store.port()));
            List<String> shared = Etcd.asSharedStore(certs, store.port());
            Server owner = gateway(Files.createTempDirectory(scratch, "owner"), shared, closer);
            Server etcd =
                    new Server(store, closer.register(Nodes.withoutTokens(certs, store.port(), MOST_CONNECTIONS)));
            for (Way way : HEARTBEATS) {
                way.warmUp(owner, Nodes::heartbeat); // before the edge starts, which is one for six minutes
            }
            Server edge = gateway(Files.createTempDirectory(scratch, "edge"), shared, closer);
            for (Way way : HEARTBEATS) {
                compareHeartbeats(way, owner, edge, etcd, table);
            }
            table.row(
                    "Heartbeat, one by one: median time",
                    medianMicros(edge.nodes),
                    medianMicros(owner.nodes),
                    "",
                    "+ 3,000");
            compareLists(gateway(filled, Nodes.MAY_BE_SILENT, closer), edge, table);
        }
        return table;
    }

    private Server gateway(Path dataDir, List<String> more, Closer closer) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(more);
        options.add("--quota-reads=10000000");
        ServerProcess gateway = closer.register(ServerProcess.gateway(certs, dataDir, options));
        Nodes nodes = closer.register(new Nodes(certs, gateway.port(), MOST_CONNECTIONS));
        nodes.register();
        return new Server(gateway, nodes);
    }

    private static void compareHeartbeats(Way way, Server owner, Server edge, Server etcd, Table table)
            throws Exception {
        way.warmUp(edge, Nodes::heartbeat);
        Way keepAlive = new Way("etcdserverpb.Lease/LeaseKeepAlive", way.connections, way.inFlight);
        Comparison cpu = compare(Map.of(
                DIRECT,
                way.cost(owner, Nodes::heartbeat, edge),
                EDGE,
                way.cost(edge, Nodes::heartbeat, owner),
                ETCD,
                keepAlive.cost(etcd, leases(etcd.nodes)::get)));
        table.row(
                way,
                cpu.median(EDGE),
                cpu.median(DIRECT),
                cpu.ratio(EDGE, DIRECT),
                "1.25",
                cpu.median(ETCD),
                cpu.ratio(EDGE, ETCD));
    }

    private static void compareLists(Server alone, Server edge, Table table) throws Exception {
        Load.Requests all = connection -> new byte[0];
        HEARTBEATS.get(0).warmUp(alone, Nodes::heartbeat); // as the edge was
        LISTS.warmUp(alone, all);
        LISTS.warmUp(edge, all);
        Comparison cpu = compare(Map.of(DIRECT, LISTS.cost(alone, all), EDGE, LISTS.cost(edge, all)));
        table.row(LISTS, cpu.median(EDGE), cpu.median(DIRECT), cpu.ratio(EDGE, DIRECT), "1.0");
    }

    private static Comparison compare(Map<String, Comparison.Figure> figures) throws Exception {
        Comparison comparison = new Comparison();
        for (int round = 0; round < ROUNDS; round++) {
            comparison.round(figures);
        }
        return comparison;
    }

    private static List<byte[]> leases(Nodes users) throws Exception {
        List<byte[]> requests = new ArrayList<>();
        for (ManagedChannel channel : users.channels()) {
            requests.add(EtcdCalls.keepAlive(
                    EtcdCalls.leaseOf(EtcdCalls.grant(channel, TTL_SECONDS).get())));
        }
        return requests;
    }

    private static double medianMicros(Nodes nodes) throws Exception {
        HeartbeatRequest heartbeat = HeartbeatRequest.parseFrom(Nodes.heartbeat(0));
        double[] micros = new double[ONE_BY_ONE];
        for (int i = 0; i < ONE_BY_ONE; i++) {
            long sent = System.nanoTime();
            Nodes.await(nodes.stub(1).heartbeat(heartbeat));
            micros[i] = (System.nanoTime() - sent) / 1e3;
        }
        Arrays.sort(micros);
        return micros[ONE_BY_ONE / 2];
    }
}
