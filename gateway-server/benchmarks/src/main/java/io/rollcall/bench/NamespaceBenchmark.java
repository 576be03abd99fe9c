package io.rollcall.bench;

import com.google.common.util.concurrent.Futures;
import io.rollcall.bench.Comparison.Samples;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures a gateway with 1,000 namespaces, first while they are empty, and then with five nodes in each namespace.
 * Every node sends heartbeats and watches its namespace.
 */
record NamespaceBenchmark(Testbed testbed) {
    private static final int NAMESPACES = 1_000;
    private static final int NODES_EACH = 5;
    private static final int CONNECTED_ROUNDS = 2;
    private static final Duration SETTLING_TIME = Duration.ofSeconds(10);
    private static final Duration RUN_TIME = Duration.ofSeconds(20);

    void measure() throws Exception {
        Map<String, Installation> installations = new LinkedHashMap<>();
        for (Build build : testbed.builds()) {
            Installation installation = new Installation(build, testbed.scratch());
            ServerProcess gateway = installation.start(List.of());
            try (gateway) {
                for (int number = 0; number < NAMESPACES; number++) {
                    installation.createNamespace("tenant-" + number);
                }
            }
            installations.put(build.name(), installation);
        }
        measureEmpty(installations);
        for (Installation installation : installations.values()) {
            ServerProcess gateway = installation.start(List.of());
            try (gateway) {
                for (int number = 0; number < NAMESPACES; number++) {
                    installation.enroll("tenant-" + number, NODES_EACH);
                }
            }
        }
        measureConnected(installations);
    }

    private static void measureEmpty(Map<String, Installation> installations) throws Exception {
        Comparison comparison = new Comparison();
        installations.forEach((name, installation) -> comparison.add(name, samples -> {
            try (ServerProcess gateway = installation.start(List.of())) {
                samples.add("CPU until ready, s", gateway.cpuMicros() / 1e6);
                Thread.sleep(SETTLING_TIME);
                samples.add("idle CPU, % of a core", gateway.cpuPercentDuring(RUN_TIME));
            }
        }));
        comparison.run().print(NAMESPACES + " empty namespaces");
    }

    private void measureConnected(Map<String, Installation> installations) throws Exception {
        Comparison comparison = new Comparison();
        installations.forEach((name, installation) -> comparison.add(name, samples -> {
            try (ServerProcess gateway = installation.startFromCopy();
                    Nodes nodes = installation.connect()) {
                Fleet fleet = Fleet.ofGateway(nodes);
                nodes.register((_, id) -> fleet.keepAliveAfter(nodes.register(id), id - 1));
                measure(gateway, fleet, nodes, new GatewayWatchClient(), samples);
            }
        }));
        if (Etcd.isInstalled()) {
            comparison.add(Etcd.NAME, this::measureEtcd);
        }
        comparison.run(CONNECTED_ROUNDS).print(NAMESPACES + " namespaces with connected nodes");
    }

    private void measureEtcd(Samples samples) throws Exception {
        try (ServerProcess etcd = Etcd.start(testbed.certs(), Files.createTempDirectory(testbed.scratch(), Etcd.NAME));
                Nodes nodes = Nodes.withoutTokens(testbed.certs(), etcd.port(), NAMESPACES * NODES_EACH)) {
            Fleet fleet = Fleet.ofEtcd(nodes);
            nodes.register((_, id) -> fleet.keepAliveAfter(Futures.immediateVoidFuture(), id - 1));
            measure(etcd, fleet, nodes, new Etcd(), samples);
        }
    }

    private static void measure(ServerProcess server, Fleet fleet, Nodes nodes, WatchClient client, Samples samples)
            throws Exception {
        try (fleet) {
            DeliveryRecorder watches = new DeliveryRecorder();
            nodes.channels().forEach(channel -> client.watch(channel, watches));
            Thread.sleep(SETTLING_TIME);
            long start = System.nanoTime();
            samples.add("CPU, % of a core", server.cpuPercentDuring(RUN_TIME));
            samples.add("resident memory, MiB", server.residentMebibytes());
            fleet.awaitAcknowledgments(start);
            watches.requireOpen();
        }
    }
}
