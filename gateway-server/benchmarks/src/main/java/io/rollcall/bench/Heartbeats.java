package io.rollcall.bench;

import com.google.common.io.Closer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures the CPU time of a heartbeat, as a call and on a stream, compared with the ceiling and with etcd's leases. */
final class Heartbeats {
    static final String HEARTBEAT = "GatewayService/Heartbeat";
    static final String KEEP_ALIVE = "rollcall.v1.GatewayService/KeepAlive";

    private static final int CONNECTIONS = 4;
    private static final int IN_FLIGHT = 16;
    private static final int REPLY_BYTES = 18;
    private static final Duration CALL_WARM_UP = Duration.ofSeconds(15);

    /** Shorter, because streams share most of their code with calls. */
    private static final Duration STREAM_WARM_UP = Duration.ofSeconds(5);

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    Heartbeats(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Heartbeats on " + CONNECTIONS + " connections with " + IN_FLIGHT + " in flight on each"
                        + Comparison.MEDIANS,
                "method",
                "server",
                "CPU µs each",
                "gateway / server");
        Map<String, Caller> calls = new LinkedHashMap<>();
        Map<String, Caller> streams = new LinkedHashMap<>();
        try (Closer closer = Closer.create()) {
            for (Build build : builds) {
                ServerProcess gateway = closer.register(
                        ServerProcess.gateway(build, certs, scratch.resolve(build.name()), Nodes.MAY_BE_SILENT));
                Nodes nodes = closer.register(new Nodes(certs, gateway.port(), CONNECTIONS));
                nodes.register();
                calls.put(build.name(), caller(gateway, nodes, HEARTBEAT, Nodes::heartbeat));
                streams.put(build.name(), caller(gateway, nodes, KEEP_ALIVE, Nodes::heartbeat));
            }
            ServerProcess ceiling = closer.register(ServerProcess.ceiling(certs, REPLY_BYTES));
            Nodes clients = closer.register(new Nodes(certs, ceiling.port(), CONNECTIONS));
            calls.put(CeilingServer.NAME, caller(ceiling, clients, HEARTBEAT, Nodes::heartbeat));
            streams.put(CeilingServer.NAME, caller(ceiling, clients, KEEP_ALIVE, Nodes::heartbeat));
            if (Etcd.isInstalled()) {
                ServerProcess etcd = closer.register(Etcd.start(certs, scratch));
                Nodes nodes = closer.register(Nodes.withoutTokens(certs, etcd.port(), CONNECTIONS));
                streams.put(Etcd.NAME, caller(etcd, nodes, Etcd.KEEP_ALIVE, Etcd.registerAll(nodes)));
            }
            Caller.compare(calls, CALL_WARM_UP, table, "Heartbeat");
            Caller.compare(streams, STREAM_WARM_UP, table, "KeepAlive");
        }
        return table;
    }

    private static Caller caller(ServerProcess server, Nodes nodes, String method, Load.Requests requests) {
        return new Caller(server, () -> Load.closedLoop(nodes.channels(), method, requests, IN_FLIGHT));
    }
}
