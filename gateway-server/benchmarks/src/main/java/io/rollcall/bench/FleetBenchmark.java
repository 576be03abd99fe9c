package io.rollcall.bench;

import com.google.common.util.concurrent.Futures;
import io.rollcall.bench.Comparison.Samples;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures a server with 10,000 nodes that only send heartbeats, and the latency of another tenant beside them. Each
 * round measures the heartbeats on the grid, and then evenly spaced. The servers run one after another, because the
 * connections to two of them would exceed a common limit on open files.
 */
record FleetBenchmark(Testbed testbed) {
    private static final int NODES = 10_000;
    private static final int ROUNDS = 3;
    private static final Duration WARM_UP = Duration.ofMinutes(3);
    private static final Duration RUN_TIME = Fleet.INTERVAL.multipliedBy(3);

    /** Measures whatever only some servers have. The schedule's name begins the name of each metric. */
    private interface FurtherMetrics {
        void measure(String schedule);
    }

    void measure() throws Exception {
        Comparison comparison = new Comparison();
        for (Build build : testbed.builds()) {
            measureGateway(build, comparison.samplesOf(build.name()));
        }
        if (Etcd.isInstalled()) {
            System.out.println(Etcd.version());
            measureEtcd(comparison.samplesOf(Etcd.NAME));
        }
        comparison.print(NODES + " quiet nodes");
    }

    private void measureGateway(Build build, Samples samples) throws Exception {
        List<String> options = new ArrayList<>(Nodes.UNLIMITED_RATES);
        options.addAll(List.of("--heartbeat-interval=5s", "--node-timeout=10m"));
        try (ServerProcess gateway = testbed.launch(build, options);
                Nodes nodes = new Nodes(testbed.certs(), gateway.port(), NODES);
                Fleet fleet = Fleet.ofGateway(nodes);
                Bystander bystander = new Bystander(testbed.certs(), gateway.port())) {
            nodes.register((_, id) -> fleet.keepAliveAfter(nodes.register(id), id - 1));
            bystander.register();
            bystander.sendHeartbeats(WARM_UP);
            measureRounds(
                    gateway,
                    fleet,
                    samples,
                    schedule -> samples.add(
                            schedule + ": another tenant's p99, ms",
                            Bystander.percentile(bystander.sendHeartbeats(RUN_TIME), 99)));
        }
    }

    private void measureEtcd(Samples samples) throws Exception {
        try (ServerProcess etcd = Etcd.start(testbed.certs(), testbed.scratch());
                Nodes nodes = Nodes.withoutTokens(testbed.certs(), etcd.port(), NODES);
                Fleet fleet = Fleet.ofEtcd(nodes)) {
            nodes.register((_, id) -> fleet.keepAliveAfter(Futures.immediateVoidFuture(), id - 1));
            fleet.awaitAcknowledgments(System.nanoTime());
            measureRounds(etcd, fleet, samples, _ -> {});
        }
    }

    private static void measureRounds(ServerProcess server, Fleet fleet, Samples samples, FurtherMetrics further)
            throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            for (boolean isOnGrid : List.of(true, false)) {
                String schedule = isOnGrid ? "on the grid" : "evenly spaced";
                fleet.setOnGrid(isOnGrid);
                fleet.awaitAcknowledgments(System.nanoTime());
                samples.add(schedule + ": CPU, % of a core", server.cpuPercentDuring(RUN_TIME));
                further.measure(schedule);
            }
            samples.add("resident memory, MiB", server.residentMebibytes());
        }
    }
}
