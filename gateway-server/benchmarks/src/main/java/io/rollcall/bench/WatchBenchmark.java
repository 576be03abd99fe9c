package io.rollcall.bench;

import io.rollcall.bench.Comparison.Samples;
import io.rollcall.v1.WatchNodesResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures how a server delivers changes to many watchers. Each watcher has its own connection. The gateway is compared
 * with three other servers: a build from another checkout (the baseline), a minimal gRPC server ({@link CeilingServer})
 * that sends equally large messages, and etcd.
 */
record WatchBenchmark(Testbed testbed) {
    private static final int WATCHERS = 100;
    private static final int PUBLISHERS = 64; // They share the watchers' connections.
    private static final int CHANGES_PER_SECOND = 50;
    private static final Duration RAMP_UP = Duration.ofMillis(500);
    private static final Duration WARM_UP = Duration.ofSeconds(30);
    private static final Duration MEASUREMENT_TIME = Duration.ofMillis(2_500);

    void measure() throws Exception {
        List<Target> gateways = testbed.startGateways(WATCHERS, Nodes.UNRESTRICTED);
        WatchNodesResponse message = GatewayWatchClient.captureMessage(
                testbed.certs(), gateways.get(0).server().port());
        Map<Target, Watchers> servers = new LinkedHashMap<>();
        gateways.forEach(gateway -> servers.put(gateway, new Watchers(new GatewayWatchClient())));
        servers.put(testbed.startCeiling(WATCHERS, 0), new Watchers(new CeilingWatchClient(message)));
        testbed.startEtcd(WATCHERS).ifPresent(etcd -> servers.put(etcd, new Watchers(new Etcd())));
        for (Map.Entry<Target, Watchers> server : servers.entrySet()) {
            server.getValue().open(server.getKey().nodes());
        }
        Comparison.warmUp(servers.keySet(), WARM_UP, (target, time) -> Objects.requireNonNull(servers.get(target))
                .run(target, time, Samples.DISCARDED));
        Comparison comparison = new Comparison();

        servers.forEach((target, watchers) ->
                comparison.add(target.name(), samples -> watchers.run(target, MEASUREMENT_TIME, samples)));
        comparison
                .run()
                .print("Delivering " + CHANGES_PER_SECOND + " changes per second to each of " + WATCHERS + " watchers");
    }

    /** The watchers of one server. */
    private static final class Watchers {
        private final WatchClient client;
        private final DeliveryRecorder deliveries = new DeliveryRecorder();

        Watchers(WatchClient client) {
            this.client = client;
        }

        void open(Nodes nodes) throws IOException, InterruptedException {
            nodes.register((channel, node) -> client.publish(channel, node, DeliveryRecorder.now()));
            nodes.channels().forEach(channel -> client.watch(channel, deliveries));
        }

        /** Publishes changes for the given time, and measures their delivery. */
        void run(Target target, Duration time, Samples samples) throws IOException, InterruptedException {
            AtomicInteger turn = new AtomicInteger();
            Runnable publish = () -> {
                int index = turn.getAndIncrement() % PUBLISHERS;
                client.publish(target.nodes().channels().get(index), index + 1, DeliveryRecorder.now());
            };
            ScheduledExecutorService publisher = Executors.newSingleThreadScheduledExecutor();
            try {
                publisher.scheduleAtFixedRate(publish, 0, 1_000_000 / CHANGES_PER_SECOND, TimeUnit.MICROSECONDS);
                Thread.sleep(RAMP_UP.toMillis());
                deliveries.reset();
                long before = target.server().cpuMicros();
                Thread.sleep(time.toMillis());
                long cpu = target.server().cpuMicros() - before;
                List<Long> delays = deliveries.delays();
                samples.add("CPU per delivered change, µs", (double) cpu / delays.size());
                samples.add("p99 delivery latency, ms", delays.get((int) (delays.size() * 0.99)) / 1e6);
            } finally {
                publisher.shutdownNow();
            }
        }
    }
}
