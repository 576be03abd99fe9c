package io.rollcall.bench;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the live heap per registered node, after one list of all nodes, and per idle connection. Also measures the
 * resident memory of an idle server; {@link Restarts} measures it with many connections.
 */
final class Memory {
    private static final int NODES = 100_000;
    private static final Duration IDLE_TIME = Duration.ofSeconds(3);
    private static final String PER_CONNECTION = "heap per idle connection, bytes";
    private static final int PAGE = 10_000;

    /** Opened before, so that the JDK's cache of the last 750 parsed certificates is full and does not count. */
    private static final int FIRST_CONNECTIONS = 780;

    private static final MethodDescriptor<byte[], Integer> HEALTH_CHECK =
            RawMethod.of("GatewayService/HealthCheck", RawMethod.LENGTH);

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    Memory(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table("Memory; the heap is measured after full collections", "figure", "server", "value");
        Path empty = filled(0);
        Path filled = filled(NODES);
        for (Build build : builds) {
            long bytes = afterAList(build, filled, NODES) - afterAList(build, empty, 0);
            table.row("heap per node, bytes", build.name(), bytes / NODES);
        }
        Map<String, Double> resident = new LinkedHashMap<>();
        for (Build build : builds) {
            try (ServerProcess gateway =
                    ServerProcess.gateway(build, certs, scratch.resolve(build.name()), List.of())) {
                resident.put(build.name(), residentWhenIdle(gateway));
                table.row(PER_CONNECTION, build.name(), connection(gateway));
            }
        }
        // The ceiling shows the share of gRPC, netty and TLS.
        try (ServerProcess ceiling = ServerProcess.ceiling(certs, 1)) {
            table.row(PER_CONNECTION, CeilingServer.NAME, connection(ceiling));
        }
        if (Etcd.isInstalled()) {
            try (ServerProcess etcd = Etcd.start(certs, scratch)) {
                resident.put(Etcd.NAME, residentWhenIdle(etcd));
            }
        }
        resident.forEach((name, mebibytes) -> table.row("resident when idle, MiB", name, mebibytes));
        return table;
    }

    private static double residentWhenIdle(ServerProcess server) throws IOException, InterruptedException {
        Thread.sleep(IDLE_TIME.toMillis());
        return server.residentMebibytes();
    }

    private Path filled(int nodes) throws IOException {
        Path dataDir = Files.createTempDirectory(scratch, "memory");
        FilledStore.make(dataDir, nodes);
        return dataDir;
    }

    private long afterAList(Build build, Path filled, int nodes) throws IOException, InterruptedException {
        Path dataDir = FilledStore.forAnyBuild(filled, scratch);
        try (ServerProcess gateway = ServerProcess.gateway(build, certs, dataDir, FilledStore.OPTIONS);
                Nodes caller = new Nodes(certs, gateway.port(), 1)) {
            GatewayServiceBlockingStub stub =
                    GatewayServiceGrpc.newBlockingStub(caller.channels().get(0));
            String page = "";
            int listed = 0;
            do {
                GetNodesResponse reply = stub.getNodes(GetNodesRequest.newBuilder()
                        .setPageSize(PAGE)
                        .setPageToken(page)
                        .build());
                listed += reply.getNodesCount();
                page = reply.getNextPageToken();
            } while (!page.isEmpty());
            if (listed != nodes) {
                throw new IOException(listed + " of " + nodes + " nodes were listed");
            }
            return gateway.liveHeapBytes();
        }
    }

    private long connection(ServerProcess server) throws IOException, InterruptedException {
        try (Nodes nodes = new Nodes(certs, server.port(), FIRST_CONNECTIONS + Nodes.MOST)) {
            long before = onceConnected(server, nodes.channels().subList(0, FIRST_CONNECTIONS));
            return (onceConnected(server, nodes.channels()) - before) / Nodes.MOST;
        }
    }

    private static long onceConnected(ServerProcess server, List<ManagedChannel> channels) throws IOException {
        for (ManagedChannel channel : channels) {
            ClientCalls.blockingUnaryCall(channel, HEALTH_CHECK, CallOptions.DEFAULT, new byte[0]);
        }
        return server.liveHeapBytes();
    }
}
