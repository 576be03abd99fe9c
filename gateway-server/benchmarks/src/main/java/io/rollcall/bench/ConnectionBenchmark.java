package io.rollcall.bench;

import io.rollcall.bench.Comparison.Samples;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
record ConnectionBenchmark(Testbed testbed) {
    private static final int NODES = 2_000;
    private static final int CONCURRENT = 256;
    private static final Duration WARM_UP = Duration.ofSeconds(30);
    private static final Duration MEASUREMENT_TIME = Duration.ofSeconds(4);

    void measure() throws Exception {
        List<Target> targets = testbed.startGateways(NODES, Nodes.UNRESTRICTED);
        testbed.startEtcd(NODES).ifPresent(targets::add);
        Map<Target, Clients> clients = new HashMap<>();
        Comparison comparison = new Comparison();
        for (Target target : targets) {
            Fleet fleet = Fleet.register(target);
            IntStream.range(0, NODES).forEach(fleet::disconnect);
            Fleet bystander = Fleet.register(testbed.connect(target.name(), target.server(), Bystander.NAMESPACE, 1));
            Clients connected = new Clients(target.server(), fleet, bystander.openStream(0));
            clients.put(target, connected);
            comparison.add(target.name(), samples -> connected.run(MEASUREMENT_TIME, samples));
        }
        Comparison.warmUp(
                targets,
                WARM_UP,
                (target, time) -> Objects.requireNonNull(clients.get(target)).run(time, Samples.DISCARDED));
        comparison.run().print("New connections to a warm server, " + CONCURRENT + " at a time");
    }

    private record Clients(ServerProcess server, Fleet fleet, HeartbeatStream bystander) {
        void run(Duration time, Samples samples) throws IOException, InterruptedException {
            long cpu = server.cpuMicros();
            Reconnects reconnects = new Reconnects(fleet, time);
            CompletableFuture<?> done = CompletableFuture.allOf(
                    Stream.generate(reconnects::next).limit(CONCURRENT).toArray(CompletableFuture<?>[]::new));
            List<Double> millis = sendHeartbeatsUntil(done, bystander);
            Nodes.await(done);
            samples.add("CPU per connection, µs", (double) (server.cpuMicros() - cpu) / reconnects.count.sum());
            samples.add("another tenant's heartbeat p99, ms", Bystander.percentile(millis, 99));
        }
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
            latencies.add(stream.send().thenApply(_ -> (System.nanoTime() - due) / 1e6));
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

        /** Reconnects one node after another. Returns a future that completes when the measurement time has elapsed. */
        CompletableFuture<Void> next() {
            if (System.nanoTime() - end > 0) {
                return CompletableFuture.completedFuture(null);
            }
            int node = disconnected.remove();
            HeartbeatStream stream = fleet.openStream(node);
            return stream.send().thenCompose(_ -> {
                stream.cancel();
                fleet.disconnect(node);
                disconnected.add(node);
                count.increment();
                return next();
            });
        }
    }
}
