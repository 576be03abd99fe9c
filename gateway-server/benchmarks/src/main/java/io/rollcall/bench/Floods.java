package io.rollcall.bench;

import com.google.common.io.Closer;
import io.grpc.ManagedChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.HeartbeatRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures the effect of one tenant's flood on another tenant's heartbeats: quiet and flooded phases alternate
 * in one run. A heartbeat is sent a hundred times a second, even if the previous one was answered late; its latency
 * counts from when it was due.
 *
 * <p>The flood's process ({@link Flooder}) represents another machine, so it runs under the scheduler's idle policy
 * (chrt(1)): it gets only the processor time left by the gateway and the heartbeat. So the gateway is measured, not the
 * competition for two cores.
 */
final class Floods {
    private static final Duration WARM_UP = Duration.ofSeconds(15);
    private static final Duration TIME = Duration.ofSeconds(4);

    /** Time to open the flood's connections, not measured. */
    private static final Duration BEGIN = Duration.ofSeconds(5);

    private static final Duration PERIOD = Duration.ofMillis(10);

    /** As many as a namespace may have by default, so that what the flood asks for is as much as it can be. */
    private static final int NODES = 10_000;

    /** The suffix of a server's name for its figures without a flood. */
    private static final String QUIET = ", no flood";

    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    Floods(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Path filled = Files.createTempDirectory(scratch, "floods");
        FilledStore.make(filled, NODES);
        Comparison p50 = new Comparison();
        Comparison p99 = new Comparison();
        try (Closer closer = Closer.create()) {
            Map<String, Comparison.Figure> figures = new LinkedHashMap<>();
            for (Build build : builds) {
                Path dataDir = FilledStore.forAnyBuild(filled, scratch);
                ServerProcess gateway =
                        closer.register(ServerProcess.gateway(build, certs, dataDir, Nodes.MAY_BE_SILENT));
                ManagedChannel channel = Channels.open(certs, "quiet", 1, gateway.port());
                closer.register(channel::shutdownNow);
                GatewayServiceBlockingStub node = GatewayServiceGrpc.newBlockingStub(channel);
                var unused = node.registerNode(Nodes.registration(1).build());
                flooded(gateway, node, WARM_UP);
                figures.put(build.name(), () -> {
                    List<Double> quiet = beat(node, TIME);
                    p50.add(build.name() + QUIET, at(quiet, 50));
                    p99.add(build.name() + QUIET, at(quiet, 99));
                    Flooded flooded = flooded(gateway, node, TIME);
                    p50.add(build.name(), at(flooded.millis, 50));
                    p99.add(build.name(), at(flooded.millis, 99));
                    return flooded.repliesPerSecond;
                });
            }
            return table(Comparison.of(figures), p50, p99);
        }
    }

    private Table table(Comparison replies, Comparison p50, Comparison p99) {
        Table table = new Table(
                "Heartbeats of one namespace while another one, with " + NODES + " nodes, floods" + Comparison.MEDIANS,
                "server",
                "flood's replies per second",
                "p50 ms",
                "p99 ms",
                "p99: flood / no flood",
                "p99: gateway / server");
        for (Build build : builds) {
            String name = build.name();
            table.row(name + QUIET, "", p50.median(name + QUIET), p99.median(name + QUIET));
            table.row(
                    name,
                    Math.round(replies.median(name)),
                    p50.median(name),
                    p99.median(name),
                    p99.ratio(name, name + QUIET),
                    p99.gatewayTo(name));
        }
        return table;
    }

    private record Flooded(List<Double> millis, double repliesPerSecond) {}

    private Flooded flooded(ServerProcess gateway, GatewayServiceBlockingStub node, Duration time)
            throws IOException, InterruptedException {
        long seconds = BEGIN.plus(time).toSeconds();
        Process flooder = new ProcessBuilder(
                        "chrt",
                        "--idle",
                        "0",
                        ServerProcess.JAVA,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Flooder.class.getName(),
                        certs.toString(),
                        Integer.toString(gateway.port()),
                        Long.toString(seconds))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader said = flooder.inputReader()) {
            beat(node, BEGIN);
            List<Double> millis = beat(node, time);
            String answers = said.readLine();
            flooder.waitFor();
            if (answers == null) {
                throw new IOException("the flood failed (see above)");
            }
            return new Flooded(millis, Double.parseDouble(answers) / seconds);
        } finally {
            flooder.destroyForcibly();
        }
    }

    /** Returns the latencies of the heartbeats in milliseconds, sorted. */
    private static List<Double> beat(GatewayServiceBlockingStub node, Duration time) throws IOException {
        HeartbeatRequest request =
                HeartbeatRequest.newBuilder().setNodeId(1).setIncarnation(1).build();
        List<Double> millis = new ArrayList<>();
        long start = System.nanoTime();
        for (long due = start; due - start < time.toNanos(); due += PERIOD.toNanos()) {
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            if (!node.heartbeat(request).getStatus().equals("acknowledged")) {
                throw new IOException("a lease was lost");
            }
            millis.add((System.nanoTime() - due) / 1e6);
        }
        millis.sort(null);
        return millis;
    }

    private static double at(List<Double> sorted, int percent) {
        return sorted.get((sorted.size() - 1) * percent / 100);
    }
}
