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
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Measures the live heap of a registered node, after one list of all, and of an idle connection. Beside the gateway: the
 * baseline, the ceiling and ZooKeeper.
 */
final class Memory {
    private static final int[] NODES = {100_000, 1_000_000};
    private static final int PAGE = 10_000;

    /** Opened before, so that the JDK's cache of the last 750 parsed certificates is full and does not count. */
    private static final int FIRST_CONNECTIONS = 780;

    private static final MethodDescriptor<byte[], Integer> HEALTH_CHECK =
            RawMethod.of("GatewayService/HealthCheck", RawMethod.LENGTH);

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    Memory(Path certs, Path scratch, @Nullable Build baseline) {
        this.builds = Build.THIS.and(baseline);
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Live heap, after a full collection; a node has two capabilities and three entries of metadata, its encoded"
                        + " entry included",
                "of",
                "server",
                "number",
                "bytes each",
                "target");
        measureNodes(table);
        for (Build build : builds) {
            table.row("idle connections", build.name(), Nodes.MOST, connection(build), "10,000");
        }
        return table.row("idle connections", "ceiling", Nodes.MOST, ceilingsConnection());
    }

    private void measureNodes(Table table) throws IOException, InterruptedException {
        Path empty = filled(0);
        for (int nodes : NODES) {
            Path filled = filled(nodes);
            for (Build build : builds) {
                long bytes = afterAList(build, filled, nodes) - afterAList(build, empty, 0);
                table.row("registered nodes", build.name(), nodes, bytes / nodes, "460");
            }
        }
        table.row(
                "registered nodes",
                "ZooKeeper",
                NODES[0],
                ZooKeeper.isInstalled()
                        ? ZooKeeper.bytesOfANode(Files.createTempDirectory(scratch, "zookeeper"), NODES[0])
                        : "not installed");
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

    private long connection(Build build) throws IOException, InterruptedException {
        Path dataDir = Files.createTempDirectory(scratch, "memory");
        try (ServerProcess gateway = ServerProcess.gateway(build, certs, dataDir, List.of())) {
            return connection(gateway);
        }
    }

    /** The part of gRPC, netty and TLS, which no gateway on them can do without. */
    private long ceilingsConnection() throws IOException, InterruptedException {
        try (ServerProcess ceiling = ServerProcess.ceiling(certs, 1)) {
            return connection(ceiling);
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
