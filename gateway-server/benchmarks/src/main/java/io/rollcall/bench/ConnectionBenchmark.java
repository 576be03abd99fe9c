package io.rollcall.bench;

import com.google.common.io.Closer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Measures a warm server while {@value #NODES} nodes reconnect in turn, {@value #CONCURRENT} at a time. A node performs
 * a full TLS handshake with a certificate that the server has seen before, sends one heartbeat, and disconnects.
 * Meanwhile, a node of another tenant sends heartbeats on a connection that stays open.
 */
final class ConnectionBenchmark {
    private static final int NODES = 2_000;
    private static final int CONCURRENT = 256;
    private static final Duration WARM_UP = Duration.ofSeconds(30);
    private static final Duration MEASUREMENT_TIME = Duration.ofSeconds(4);

    private final Comparison p99 = new Comparison();
    private final List<Build> builds;
    private final Path certs;
    private final Path scratch;

    ConnectionBenchmark(List<Build> builds, Path certs, Path scratch) {
        this.builds = builds;
        this.certs = certs;
        this.scratch = scratch;
    }

    private record Target(String name, ServerProcess server, Fleet fleet, HeartbeatStream bystander) {}

    private interface Registration {
        Fleet register(Path certs, String namespace, int count, int port) throws IOException, InterruptedException;
    }

    Table measure() throws Exception {
        try (Closer closer = Closer.create()) {
            List<Target> targets = startServers(closer);
            Comparison.warmUp(targets, WARM_UP, (target, time) -> run(target, target.server.warmUpTime(time)));
            Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
            for (Target target : targets) {
                measurements.put(target.name, () -> {
                    Result result = run(target, MEASUREMENT_TIME);
                    p99.add(target.name, result.p99Millis);
                    return result.cpuMicros;
                });
            }
            Comparison cpu = Comparison.of(measurements);
            Table table = new Table(
                    "New connections to a warm server, " + CONCURRENT + " at a time" + Comparison.TITLE_SUFFIX,
                    "server",
                    "CPU µs per connection",
                    "CPU time ratio (gateway / row)",
                    "another tenant's heartbeat p99, ms",
                    "p99 ratio (gateway / row)");
            for (String name : measurements.keySet()) {
                table.row(name, cpu.median(name), cpu.gatewayRatio(name), p99.median(name), p99.gatewayRatio(name));
            }
            return table;
        }
    }

    private List<Target> startServers(Closer closer) throws IOException, InterruptedException {
        List<String> options = new ArrayList<>(Nodes.LONG_TIMEOUTS);
        options.addAll(Nodes.UNLIMITED_RATES);
        List<Target> targets = new ArrayList<>();
        for (Build build : builds) {
            ServerProcess gateway = ServerProcess.gateway(build, certs, scratch.resolve(build.name()), options);
            targets.add(target(build.name(), gateway, Fleet::registerWithGateway, closer));
        }
        if (Etcd.isInstalled()) {
            targets.add(target(Etcd.NAME, Etcd.start(certs, scratch), Fleet::registerWithEtcd, closer));
        }
        return targets;
    }

    private Target target(String name, ServerProcess server, Registration registration, Closer closer)
            throws IOException, InterruptedException {
        closer.register(server);
        Fleet fleet = closer.register(registration.register(certs, Nodes.NAMESPACE, NODES, server.port()));
        IntStream.range(0, NODES).forEach(fleet::disconnect);
        Fleet bystander = closer.register(registration.register(certs, Bystander.NAMESPACE, 1, server.port()));
        return new Target(name, server, fleet, bystander.openStream(0));
    }

    private record Result(double cpuMicros, double p99Millis) {}

    private static Result run(Target target, Duration time) throws IOException, InterruptedException {
        long cpu = target.server.cpuMicros();
        Reconnects reconnects = new Reconnects(target.fleet, time);
        CompletableFuture<?> done = CompletableFuture.allOf(
                Stream.generate(reconnects::next).limit(CONCURRENT).toArray(CompletableFuture<?>[]::new));
        List<Double> millis = sendHeartbeatsUntil(done, target.bystander);
        Nodes.await(done);
        return new Result(
                (double) (target.server.cpuMicros() - cpu) / reconnects.count.sum(), Bystander.percentile(millis, 99));
    }

    /**
     * Sends heartbeats at a fixed rate, without waiting for replies. Returns their sorted latencies in milliseconds,
     * each measured from the time at which the heartbeat was due.
     */
    private static List<Double> sendHeartbeatsUntil(Future<?> done, HeartbeatStream stream)
            throws IOException, InterruptedException {
        List<CompletableFuture<Double>> latencies = new ArrayList<>();
        long start = System.nanoTime();
        while (!done.isDone()) {
            long due = start + latencies.size() * Bystander.PERIOD.toNanos();
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            latencies.add(stream.send().thenApply(acknowledged -> (System.nanoTime() - due) / 1e6));
        }
        Nodes.await(CompletableFuture.allOf(latencies.toArray(CompletableFuture<?>[]::new)));
        return latencies.stream().map(CompletableFuture::join).sorted().toList();
    }

    /** Reconnects the nodes of a fleet for a fixed time. */
    private static final class Reconnects {
        private final Fleet fleet;
        private final long end;
        private final Queue<Integer> disconnected = new ConcurrentLinkedQueue<>();
        private final LongAdder count = new LongAdder();

        Reconnects(Fleet fleet, Duration time) {
            this.fleet = fleet;
            this.end = System.nanoTime() + time.toNanos();
            IntStream.range(0, fleet.size()).forEach(disconnected::add);
        }

        /** Reconnects one node after another. The result completes when the time is up. */
        CompletableFuture<Void> next() {
            if (System.nanoTime() - end > 0) {
                return CompletableFuture.completedFuture(null);
            }
            int node = disconnected.remove();
            HeartbeatStream stream = fleet.openStream(node);
            return stream.send().thenCompose(acknowledged -> {
                stream.cancel();
                fleet.disconnect(node);
                disconnected.add(node);
                count.increment();
                return next();
            });
        }
    }
}
