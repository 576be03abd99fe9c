package io.rollcall.bench;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.rollcall.v1.WatchNodesResponse;
import io.rollcall.v1.WatchSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Measures the snapshot with which a watch begins, for many watchers that come at once, beside the baseline. */
final class Snapshots {
    private static final int[] WATCHERS = {100, 1_000};
    private static final int ROUNDS = 8;
    private static final int SNAPSHOTS_A_ROUND = 2_000;

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    Snapshots(Path certs, Path scratch, @Nullable Build baseline) {
        this.builds = Build.THIS.and(baseline);
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Snapshots of " + Nodes.MOST + " nodes; medians of " + ROUNDS
                        + " rounds, and of their ratios with their range",
                "server",
                "watchers",
                "CPU µs a snapshot",
                "p99 ms",
                "gateway's CPU to it",
                "gateway's p99 to it",
                "targets");
        try (Closer closer = Closer.create()) {
            Map<String, Gateway> gateways = new LinkedHashMap<>();
            for (Build build : builds) {
                gateways.put(build.name(), start(build, closer));
            }
            for (int watchers : WATCHERS) {
                compare(gateways, watchers, table);
            }
        }
        return table;
    }

    private Gateway start(Build build, Closer closer) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(build.unlimitedChanges());
        options.addAll(Nodes.MAY_BE_SILENT);
        options.addAll(List.of("--quota-reads", "10000000", "--quota-unread", "1GiB", "--max-resets", "10000"));
        ServerProcess server = closer.register(
                ServerProcess.gateway(build, certs, Files.createTempDirectory(scratch, "snapshots"), options));
        Gateway gateway = new Gateway(server, closer.register(new Nodes(certs, server.port(), Nodes.MOST)));
        gateway.nodes.register();
        for (int warmUp = 0; warmUp < ROUNDS; warmUp++) {
            gateway.round(WATCHERS[0]);
        }
        return gateway;
    }

    private static void compare(Map<String, Gateway> gateways, int watchers, Table table) throws Exception {
        Comparison cpu = new Comparison();
        Comparison latency = new Comparison();
        Map<String, Comparison.Figure> figures = new LinkedHashMap<>();
        gateways.forEach((name, gateway) -> figures.put(name, () -> {
            long before = gateway.server.workMicros();
            latency.add(name, gateway.round(watchers));
            return (double) (gateway.server.workMicros() - before) / SNAPSHOTS_A_ROUND;
        }));
        for (int round = 0; round < ROUNDS; round++) {
            cpu.round(figures);
        }
        gateways.keySet().forEach(name -> Watches.addRow(table, name, watchers, cpu, latency));
    }

    private record Gateway(ServerProcess server, Nodes nodes) {
        /** Returns within how many milliseconds 99 of 100 watchers had their snapshot. */
        double round(int watchers) {
            List<Double> millis = new ArrayList<>();
            while (millis.size() < SNAPSHOTS_A_ROUND) {
                List<Watcher> open = nodes.channels().stream()
                        .limit(watchers)
                        .map(Watcher::new)
                        .toList();
                open.forEach(Watcher::begin);
                open.forEach(watcher -> millis.add(watcher.millis.join()));
            }
            millis.sort(null);
            return millis.get(millis.size() * 99 / 100);
        }
    }

    /** Leaves once it has the whole snapshot. It does not parse the nodes: client and server share the processors. */
    private static final class Watcher extends ClientCall.Listener<byte[]> {
        private final CompletableFuture<Double> millis = new CompletableFuture<>();
        private final long began = System.nanoTime();
        private final ClientCall<byte[], byte[]> call;
        private int nodes;

        Watcher(ManagedChannel channel) {
            call = channel.newCall(
                    RawMethod.of("rollcall.v1.GatewayService/WatchNodes", RawMethod.BYTES), CallOptions.DEFAULT);
        }

        void begin() {
            call.start(this, new Metadata());
            call.sendMessage(new byte[0]);
            call.halfClose();
            call.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(byte[] message) {
            try {
                for (ByteString part :
                        RawMethod.parts(ByteString.copyFrom(message), WatchNodesResponse.SNAPSHOT_FIELD_NUMBER)) {
                    nodes += RawMethod.parts(part, WatchSnapshot.NODES_FIELD_NUMBER)
                            .size();
                }
            } catch (IOException e) {
                millis.completeExceptionally(e);
            }
            if (nodes == Nodes.MOST) {
                millis.complete((System.nanoTime() - began) / 1e6);
                call.cancel("the snapshot is complete", null);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            millis.completeExceptionally(status.asException());
        }
    }
}
