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
 * Measures the live heap per registered node (after all nodes have been listed once), the live heap per idle
 * connection, and the resident memory of an idle server. {@link RestartBenchmark} measures the resident memory of a
 * server with many connections.
 */
final class MemoryBenchmark {
    private static final int NODES = 100_000;
    private static final Duration IDLE_TIME = Duration.ofSeconds(3);
    private static final String PER_CONNECTION = "heap per idle connection, bytes";
    private static final int PAGE = 10_000;

    /**
     * The number of connections to open before measuring. The JDK caches up to 750 parsed certificates. The benchmark
     * fills that cache first, so that the cache's growth is not counted as memory per connection.
     */
    private static final int WARM_UP_CONNECTIONS = 780;

    private static final MethodDescriptor<byte[], Integer> HEALTH_CHECK =
            RawMethod.of("GatewayService/HealthCheck", RawMethod.LENGTH);

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    MemoryBenchmark(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Memory use (heap measured after full garbage collections)",
                "metric",
                "server",
                "value",
                "ratio (gateway / row)");
        Path empty = createStore(0);
        Path filled = createStore(NODES);
        for (Build build : builds) {
            long bytes = heapAfterListing(build, filled, NODES) - heapAfterListing(build, empty, 0);
            table.row("heap per node, bytes", build.name(), bytes / NODES);
        }
        for (Build build : builds) {
            try (ServerProcess gateway =
                    ServerProcess.gateway(build, certs, scratch.resolve(build.name()), List.of())) {
                table.row(PER_CONNECTION, build.name(), heapPerConnection(gateway));
            }
        }
        // Measure the minimal gRPC server as well, to show how much memory gRPC, Netty and TLS need without the
        // gateway's code.
        try (ServerProcess ceiling = ServerProcess.ceiling(certs, 1)) {
            table.row(PER_CONNECTION, CeilingServer.NAME, heapPerConnection(ceiling));
        }
        addResidentMemory(table);
        return table;
    }

    private void addResidentMemory(Table table) throws Exception {
        Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
        for (Build build : builds) {
            Path dataDir = scratch.resolve(build.name());
            measurements.put(
                    build.name(), () -> residentWhenIdle(ServerProcess.gateway(build, certs, dataDir, List.of())));
        }
        if (Etcd.isInstalled()) {
            measurements.put(Etcd.NAME, () -> residentWhenIdle(Etcd.start(certs, scratch)));
        }
        Comparison resident = Comparison.of(measurements);
        for (String name : measurements.keySet()) {
            table.row("resident memory when idle, MiB", name, resident.median(name), resident.gatewayRatio(name));
        }
    }

    private static double residentWhenIdle(ServerProcess server) throws IOException, InterruptedException {
        try (server) {
            Thread.sleep(IDLE_TIME.toMillis());
            return server.residentMebibytes();
        }
    }

    private Path createStore(int nodes) throws IOException {
        Path dataDir = Files.createTempDirectory(scratch, "memory");
        PrefilledStore.create(dataDir, nodes);
        return dataDir;
    }

    private long heapAfterListing(Build build, Path filled, int nodes) throws IOException, InterruptedException {
        Path dataDir = PrefilledStore.copy(filled, scratch);
        try (ServerProcess gateway = ServerProcess.gateway(build, certs, dataDir, PrefilledStore.OPTIONS);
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
                throw new IOException("GetNodes returned " + listed + " nodes (expected: " + nodes + ")");
            }
            return gateway.liveHeapBytes();
        }
    }

    private long heapPerConnection(ServerProcess server) throws IOException, InterruptedException {
        try (Nodes nodes = new Nodes(certs, server.port(), WARM_UP_CONNECTIONS + Nodes.DEFAULT_COUNT)) {
            long before = heapAfterConnecting(server, nodes.channels().subList(0, WARM_UP_CONNECTIONS));
            return (heapAfterConnecting(server, nodes.channels()) - before) / Nodes.DEFAULT_COUNT;
        }
    }

    private static long heapAfterConnecting(ServerProcess server, List<ManagedChannel> channels) throws IOException {
        for (ManagedChannel channel : channels) {
            ClientCalls.blockingUnaryCall(channel, HEALTH_CHECK, CallOptions.DEFAULT, new byte[0]);
        }
        return server.liveHeapBytes();
    }
}
