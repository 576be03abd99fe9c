package io.rollcall.bench;

import com.google.common.io.Closer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the gateway's CPU time per heartbeat, both as a unary call and on a stream. Compares the results with a
 * minimal gRPC server ({@link CeilingServer}) and with etcd's lease keep-alives.
 */
final class HeartbeatBenchmark {
    static final String HEARTBEAT = "GatewayService/Heartbeat";
    static final String KEEP_ALIVE = "rollcall.v1.GatewayService/KeepAlive";

    private static final int CONNECTIONS = 4;
    private static final int IN_FLIGHT = 16;
    private static final int REPLY_BYTES = 18;
    private static final Duration CALL_WARM_UP = Duration.ofSeconds(30);

    /**
     * The warm-up time before streamed heartbeats are measured. It is short because unary heartbeats are measured
     * first, which warms up most of the same code.
     */
    private static final Duration STREAM_WARM_UP = Duration.ofSeconds(10);

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    HeartbeatBenchmark(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "CPU cost of heartbeats on " + CONNECTIONS + " connections, each with " + IN_FLIGHT
                        + " heartbeats in flight" + Comparison.TITLE_SUFFIX,
                "method",
                "server",
                "CPU µs per heartbeat",
                "CPU time ratio (gateway / row)");
        Map<String, LoadTarget> calls = new LinkedHashMap<>();
        Map<String, LoadTarget> streams = new LinkedHashMap<>();
        List<Nodes> registered = new ArrayList<>();
        try (Closer closer = Closer.create()) {
            for (Build build : builds) {
                ServerProcess gateway = closer.register(
                        ServerProcess.gateway(build, certs, scratch.resolve(build.name()), Nodes.LONG_TIMEOUTS));
                Nodes nodes = closer.register(new Nodes(certs, gateway.port(), CONNECTIONS));
                nodes.register();
                registered.add(nodes);
                calls.put(build.name(), target(gateway, nodes, HEARTBEAT, Nodes::heartbeat));
                streams.put(build.name(), target(gateway, nodes, KEEP_ALIVE, Nodes::heartbeat));
            }
            ServerProcess ceiling = closer.register(ServerProcess.ceiling(certs, REPLY_BYTES));
            Nodes clients = closer.register(new Nodes(certs, ceiling.port(), CONNECTIONS));
            calls.put(CeilingServer.NAME, target(ceiling, clients, HEARTBEAT, Nodes::heartbeat));
            streams.put(CeilingServer.NAME, target(ceiling, clients, KEEP_ALIVE, Nodes::heartbeat));
            if (Etcd.isInstalled()) {
                ServerProcess etcd = closer.register(Etcd.start(certs, scratch));
                Nodes nodes = closer.register(Nodes.withoutTokens(certs, etcd.port(), CONNECTIONS));
                streams.put(Etcd.NAME, target(etcd, nodes, Etcd.KEEP_ALIVE, Etcd.registerAll(nodes)));
            }
            LoadTarget.compare(calls, CALL_WARM_UP, table, "Heartbeat");
            LoadTarget.compare(streams, STREAM_WARM_UP, table, "KeepAlive");
            // The load does not parse replies, so check that it was not measuring those for an unknown session.
            for (Nodes nodes : registered) {
                Nodes.await(Fleet.ofGateway(nodes).openStream(0).send());
            }
        }
        return table;
    }

    private static LoadTarget target(ServerProcess server, Nodes nodes, String method, Load.Requests requests) {
        return new LoadTarget(server, () -> Load.closedLoop(nodes.channels(), method, requests, IN_FLIGHT));
    }
}
