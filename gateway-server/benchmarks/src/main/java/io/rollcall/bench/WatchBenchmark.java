package io.rollcall.bench;

import io.rollcall.bench.Comparison.Samples;
import io.rollcall.v1.WatchNodesResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Measures how a server delivers changes to many watchers. Each watcher has its own connection.
 *
 * <p>The gateway is compared with three other servers: a gateway built from another checkout (the baseline), etcd, and
 * a minimal gRPC server ({@link CeilingServer}) whose messages have the same size as the gateway's. A server may send
 * several changes in one message, so the results count delivered changes instead of messages.
 */
record WatchBenchmark(Testbed testbed) {
    private static final int PUBLISHERS = 64; // The first 64 watching nodes also publish the changes.
    private static final Workload FEW =
            new Workload(100, 50, Duration.ofSeconds(30), Duration.ofMillis(500), Duration.ofMillis(2_500), 6);
    private static final Workload MANY =
            new Workload(1_000, 10, Duration.ofSeconds(70), Duration.ofMillis(1_500), Duration.ofSeconds(8), 3);

    /**
     * The load and the duration of one comparison between servers.
     *
     * @param rampUp the time for which each round publishes changes before it starts to measure. A server may deliver
     *     changes in batches, and this time must be longer than the interval between two batches.
     */
    private record Workload(
            int watchers, int changesPerSecond, Duration warmUp, Duration rampUp, Duration roundTime, int rounds) {}

    void measure() throws Exception {
        List<Target> gateways = testbed.startGateways(FEW.watchers(), Nodes.UNRESTRICTED);
        WatchNodesResponse message = GatewayWatchClient.captureMessage(
                testbed.certs(), gateways.getFirst().server().port());
        Map<Target, Watchers> servers = watchGateways(gateways, FEW);
        Target ceiling = testbed.startCeiling(FEW.watchers(), 0);
        servers.put(ceiling, new Watchers(ceiling, new CeilingWatchClient(message), FEW));
        addEtcd(servers, FEW);
        Comparison.warmUp(
                servers.keySet(),
                FEW.warmUp(),
                (target, time) -> Objects.requireNonNull(servers.get(target)).run(time, Samples.DISCARDED));
        compare(servers, FEW);
    }

    /**
     * Measures the delivery of changes to 1,000 watchers. The {@link CeilingServer} is left out, because it does not
     * show the best possible result here: it sends one message per change, so a gateway that sends changes in batches
     * can be faster.
     */
    void measureManyWatchers() throws Exception {
        Map<Target, Watchers> servers = watchGateways(testbed.startGateways(MANY.watchers(), Nodes.UNRESTRICTED), MANY);
        // This workload publishes only a few changes per second, so a gateway's JVM takes long to warm up. To save
        // time, warm up all gateways concurrently. etcd needs no warm-up.
        ScheduledExecutorService publisher = Executors.newSingleThreadScheduledExecutor();
        try {
            servers.values().forEach(watchers -> watchers.publishOn(publisher));
            addEtcd(servers, MANY);
            Thread.sleep(MANY.warmUp());
        } finally {
            publisher.shutdownNow();
        }
        compare(servers, MANY);
    }

    private static Map<Target, Watchers> watchGateways(List<Target> gateways, Workload workload)
            throws IOException, InterruptedException {
        Map<Target, Watchers> servers = new LinkedHashMap<>();
        for (Target gateway : gateways) {
            servers.put(gateway, new Watchers(gateway, new GatewayWatchClient(), workload));
        }
        return servers;
    }

    private void addEtcd(Map<Target, Watchers> servers, Workload workload) throws IOException, InterruptedException {
        Optional<Target> etcd = testbed.startEtcd(workload.watchers());
        if (etcd.isPresent()) {
            System.out.println(Etcd.version());
            servers.put(etcd.get(), new Watchers(etcd.get(), new Etcd(), workload));
        }
    }

    private static void compare(Map<Target, Watchers> servers, Workload workload) throws Exception {
        Comparison comparison = new Comparison();
        servers.forEach((target, watchers) ->
                comparison.add(target.name(), samples -> watchers.run(workload.roundTime(), samples)));
        comparison
                .run(workload.rounds())
                .print("Delivering " + workload.changesPerSecond() + " changes per second to each of "
                        + workload.watchers() + " watchers");
    }

    /** The watchers of one server. */
    private static final class Watchers {
        private final Target target;
        private final WatchClient client;
        private final Workload workload;
        private final DeliveryRecorder deliveries = new DeliveryRecorder();

        /** Registers the target's nodes, and opens a watch for each. */
        Watchers(Target target, WatchClient client, Workload workload) throws IOException, InterruptedException {
            this.target = target;
            this.client = client;
            this.workload = workload;
            target.nodes().register((channel, node) -> client.publish(channel, node, DeliveryRecorder.now()));
            target.nodes().channels().forEach(channel -> client.watch(channel, deliveries));
        }

        /** Publishes changes until the executor is shut down. */
        void publishOn(ScheduledExecutorService publisher) {
            AtomicInteger turn = new AtomicInteger();
            Runnable publish = () -> {
                int index = turn.getAndIncrement() % PUBLISHERS;
                client.publish(target.nodes().channels().get(index), index + 1, DeliveryRecorder.now());
            };
            publisher.scheduleAtFixedRate(publish, 0, 1_000_000 / workload.changesPerSecond(), TimeUnit.MICROSECONDS);
        }

        /** Publishes changes for the given time, and measures their delivery. */
        void run(Duration time, Samples samples) throws IOException, InterruptedException {
            ScheduledExecutorService publisher = Executors.newSingleThreadScheduledExecutor();
            try {
                publishOn(publisher);
                Thread.sleep(workload.rampUp());
                deliveries.reset();
                long before = target.server().cpuMicros();
                Thread.sleep(time);
                long cpu = target.server().cpuMicros() - before;
                List<Long> delays = deliveries.delays();
                double seconds = time.toMillis() / 1e3;
                samples.add("CPU per delivered change, µs", (double) cpu / delays.size());
                samples.add("CPU, % of a core", cpu / 1e4 / seconds);
                samples.add("changes per second and watcher", delays.size() / seconds / workload.watchers());
                samples.add("p99 delivery latency, ms", delays.get((int) (delays.size() * 0.99)) / 1e6);
            } finally {
                publisher.shutdownNow();
            }
        }
    }
}
