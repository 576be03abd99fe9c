package io.rollcall.bench;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.rollcall.bench.Comparison.Samples;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Measures the live heap per registered node (after all nodes have been listed once), the live heap per idle
 * connection, and the resident memory of an idle server. {@link ScaleBenchmark} measures the resident memory of a
 * server with many connections.
 */
record MemoryBenchmark(Testbed testbed) {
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

    void measure() throws Exception {
        Comparison comparison = new Comparison();
        Path empty = testbed.createStore(0);
        Path filled = testbed.createStore(NODES);
        for (Build build : testbed.builds()) {
            long bytes = heapAfterListing(build, filled, NODES) - heapAfterListing(build, empty, 0);
            Samples once = comparison.samplesOf(build.name());
            once.add("heap per node, bytes", (double) bytes / NODES);
            comparison.add(build.name(), residentWhenIdle(() -> testbed.launch(build, List.of())));
            try (ServerProcess gateway = testbed.launch(build, List.of())) {
                once.add(PER_CONNECTION, heapPerConnection(gateway));
            }
        }
        // Measure the minimal gRPC server as well, to show how much memory gRPC, Netty and TLS need without the
        // gateway's code.
        try (ServerProcess ceiling = ServerProcess.ceiling(testbed.certs(), 1)) {
            comparison.samplesOf(CeilingServer.NAME).add(PER_CONNECTION, heapPerConnection(ceiling));
        }
        if (Etcd.isInstalled()) {
            comparison.add(Etcd.NAME, residentWhenIdle(() -> Etcd.start(testbed.certs(), testbed.scratch())));
        }
        comparison.run().print("Memory use (heap measured after full garbage collections)");
    }

    private static Comparison.Measurement residentWhenIdle(ServerProcess.Launcher launcher) {
        return samples -> {
            try (ServerProcess server = launcher.launch()) {
                Thread.sleep(IDLE_TIME);
                samples.add("resident memory when idle, MiB", server.residentMebibytes());
            }
        };
    }

    private long heapAfterListing(Build build, Path filled, int nodes) throws IOException, InterruptedException {
        Path dataDir = PrefilledStore.copy(filled, testbed.scratch());
        try (ServerProcess gateway = ServerProcess.gateway(build, testbed.certs(), dataDir, PrefilledStore.OPTIONS);
                Nodes caller = new Nodes(testbed.certs(), gateway.port(), 1)) {
            GatewayServiceBlockingStub stub =
                    GatewayServiceGrpc.newBlockingStub(caller.channels().getFirst());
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

    private double heapPerConnection(ServerProcess server) throws IOException, InterruptedException {
        try (Nodes nodes = new Nodes(testbed.certs(), server.port(), WARM_UP_CONNECTIONS + Nodes.DEFAULT_COUNT)) {
            long before = heapAfterConnecting(server, nodes.channels().subList(0, WARM_UP_CONNECTIONS));
            return (double) (heapAfterConnecting(server, nodes.channels()) - before) / Nodes.DEFAULT_COUNT;
        }
    }

    private static long heapAfterConnecting(ServerProcess server, List<ManagedChannel> channels) throws IOException {
        for (ManagedChannel channel : channels) {
            ClientCalls.blockingUnaryCall(channel, HEALTH_CHECK, CallOptions.DEFAULT, new byte[0]);
        }
        return server.liveHeapBytes();
    }
}
