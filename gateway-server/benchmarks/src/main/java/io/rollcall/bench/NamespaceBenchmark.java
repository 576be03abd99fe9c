package io.rollcall.bench;

import com.google.common.util.concurrent.Futures;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleConsumer;

/** Measures a gateway with 1,000 namespaces: first empty, and then with five nodes each that send heartbeats and watch. */
record NamespaceBenchmark(List<Build> builds, Path certs, Path scratch) {
    private static final int NAMESPACES = 1_000;
    private static final int NODES_EACH = 5;
    private static final int CONNECTED_ROUNDS = 2;
    private static final Duration SETTLING_TIME = Duration.ofSeconds(10);
    private static final Duration RUN_TIME = Duration.ofSeconds(20);

    Table measure() throws Exception {
        Map<String, Installation> installations = new LinkedHashMap<>();
        for (Build build : builds) {
            Installation installation = new Installation(build, scratch);
            ServerProcess gateway = installation.start(List.of());
            try (gateway) {
                for (int number = 0; number < NAMESPACES; number++) {
                    installation.createNamespace("tenant-" + number);
                }
            }
            installations.put(build.name(), installation);
        }
        System.out.print(measureEmpty(installations));
        for (Installation installation : installations.values()) {
            ServerProcess gateway = installation.start(List.of());
            try (gateway) {
                for (int number = 0; number < NAMESPACES; number++) {
                    installation.enroll("tenant-" + number, NODES_EACH);
                }
            }
        }
        return measureConnected(installations);
    }

    private static Table measureEmpty(Map<String, Installation> installations) throws Exception {
        Comparison untilReady = new Comparison();
        Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
        installations.forEach((name, installation) -> measurements.put(name, () -> {
            try (ServerProcess gateway = installation.start(List.of())) {
                untilReady.add(name, gateway.cpuMicros() / 1e6);
                Thread.sleep(SETTLING_TIME.toMillis());
                return gateway.cpuPercentDuring(RUN_TIME);
            }
        }));
        Comparison idle = Comparison.of(measurements);
        return Table.of(NAMESPACES + " empty namespaces")
                .rows("CPU until ready, s", untilReady)
                .rows("idle CPU, % of a core", idle);
    }

    private Table measureConnected(Map<String, Installation> installations) throws Exception {
        Comparison resident = new Comparison();
        Map<String, Comparison.Measurement> measurements = new LinkedHashMap<>();
        installations.forEach((name, installation) -> measurements.put(name, () -> {
            try (ServerProcess gateway = installation.startFromCopy();
                    Nodes nodes = installation.connect()) {
                Fleet fleet = Fleet.ofGateway(nodes);
                nodes.register((channel, id) -> fleet.keepAliveAfter(nodes.register(id), id - 1));
                DeliveryRecorder watches = new DeliveryRecorder();
                nodes.channels().forEach(channel -> new GatewayWatchClient().watch(channel, watches));
                return measure(gateway, fleet, watches, sample -> resident.add(name, sample));
            }
        }));
        if (Etcd.isInstalled()) {
            measurements.put(Etcd.NAME, () -> measureEtcd(resident));
        }
        return Table.of(NAMESPACES + " namespaces with connected nodes")
                .rows("CPU, % of a core", Comparison.of(measurements, CONNECTED_ROUNDS))
                .rows("resident memory, MiB", resident);
    }

    private double measureEtcd(Comparison resident) throws Exception {
        try (ServerProcess etcd = Etcd.start(certs, Files.createTempDirectory(scratch, Etcd.NAME));
                Nodes nodes = Nodes.withoutTokens(certs, etcd.port(), NAMESPACES * NODES_EACH)) {
            Fleet fleet = Fleet.ofEtcd(nodes);
            nodes.register((channel, id) -> fleet.keepAliveAfter(Futures.immediateVoidFuture(), id - 1));
            DeliveryRecorder watches = new DeliveryRecorder();
            nodes.channels().forEach(channel -> new EtcdWatchClient().watch(channel, watches));
            return measure(etcd, fleet, watches, sample -> resident.add(Etcd.NAME, sample));
        }
    }

    private static double measure(ServerProcess server, Fleet fleet, DeliveryRecorder watches, DoubleConsumer resident)
            throws Exception {
        try (fleet) {
            Thread.sleep(SETTLING_TIME.toMillis());
            long start = System.nanoTime();
            double cpu = server.cpuPercentDuring(RUN_TIME);
            resident.accept(server.residentMebibytes());
            fleet.awaitAcknowledgments(start);
            watches.requireOpen();
            return cpu;
        }
    }
}
