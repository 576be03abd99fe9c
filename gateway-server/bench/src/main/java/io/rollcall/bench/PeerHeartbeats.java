package io.rollcall.bench;

import io.grpc.ManagedChannel;
import io.rollcall.v1.HeartbeatRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures heartbeats that come to a gateway which passes them on to the one that decides, beside those that come to that one,
 * and etcd's own way for a node to say that it lives: to keep a lease alive.
 */
final class PeerHeartbeats {
    private static final String HERE = "to the gateway that decides";
    private static final String PASSED = "through another one";
    private static final String ETCD = "etcd";

    /** Each with one heartbeat under way: a gateway answers those of one stream in their order. */
    private static final int CONNECTIONS = 64;

    private static final int ROUNDS = 8;
    private static final int ONE_BY_ONE = 2_000;
    private static final int TTL_SECONDS = 600;
    private static final Duration WARM_UP = Duration.ofSeconds(1);
    private static final Duration TIME = Duration.ofSeconds(4);

    private final Path certs;
    private final Path scratch;

    PeerHeartbeats(Path certs, Path scratch) {
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Heartbeats through a gateway that does not decide; CPU of both gateways, and the median of " + ROUNDS
                        + " ratios with their range",
                "",
                "passed on µs",
                "not µs",
                "ratio (1.25)",
                "etcd's keep-alive µs",
                "ratio to it (0.33)");
        if (!Etcd.isInstalled()) {
            return table.row("etcd", "not installed");
        }
        try (ServerProcess etcd = Etcd.start(certs, Files.createTempDirectory(scratch, "etcd"))) {
            List<String> options = options(etcd);
            try (ServerProcess deciding =
                            ServerProcess.gateway(certs, Files.createTempDirectory(scratch, "deciding"), options);
                    ServerProcess other =
                            ServerProcess.gateway(certs, Files.createTempDirectory(scratch, "other"), options);
                    Nodes here = new Nodes(certs, deciding.port(), CONNECTIONS);
                    Nodes there = new Nodes(certs, other.port(), CONNECTIONS);
                    Nodes users = Nodes.withoutTokens(certs, etcd.port(), CONNECTIONS)) {
                here.register();
                List<byte[]> leases = leases(users);
                for (String method : List.of("GatewayService/Heartbeat", "rollcall.v1.GatewayService/KeepAlive")) {
                    Comparison comparison = new Comparison();
                    Map<String, Comparison.Figure> figures = new LinkedHashMap<>();
                    figures.put(HERE, () -> cost(here, method, Nodes::heartbeat, List.of(deciding, other)));
                    figures.put(PASSED, () -> cost(there, method, Nodes::heartbeat, List.of(deciding, other)));
                    figures.put(
                            ETCD, () -> cost(users, "etcdserverpb.Lease/LeaseKeepAlive", leases::get, List.of(etcd)));
                    try (Load load = load(there, method, Nodes::heartbeat)) {
                        WarmUp.run(deciding, load::run);
                    }
                    for (int round = 0; round < ROUNDS; round++) {
                        comparison.round(figures);
                    }
                    table.row(
                            method.replaceFirst(".*/", ""),
                            comparison.median(PASSED),
                            comparison.median(HERE),
                            comparison.ratio(PASSED, HERE),
                            comparison.median(ETCD),
                            comparison.ratio(PASSED, ETCD));
                }
                double added = medianMillis(there) - medianMillis(here);
                table.row("one by one, ms more (3)", added);
            }
        }
        return table;
    }

    /** The second gateway gets no share of the namespaces while it is measured. */
    private List<String> options(ServerProcess etcd) {
        List<String> options = new ArrayList<>(Etcd.asStore(certs, etcd.port()));
        options.addAll(Nodes.MAY_BE_SILENT);
        options.addAll(List.of("--cluster-lease", "1m", "--peer-port", "0"));
        options.addAll(List.of(
                "--peer-certificate", certs.resolve("gateway/peer/cert.pem").toString(),
                "--peer-key", certs.resolve("gateway/peer/key.pem").toString(),
                "--peer-ca", certs.resolve("gateway/ca.pem").toString()));
        return options;
    }

    private static List<byte[]> leases(Nodes users) throws Exception {
        List<byte[]> requests = new ArrayList<>();
        for (ManagedChannel channel : users.channels()) {
            requests.add(EtcdCalls.keepAlive(
                    EtcdCalls.leaseOf(EtcdCalls.grant(channel, TTL_SECONDS).get())));
        }
        return requests;
    }

    private static Load load(Nodes nodes, String method, Load.Requests requests) {
        return Load.closedLoop(nodes.channels(), method, requests, 1);
    }

    private static double cost(Nodes nodes, String method, Load.Requests requests, List<ServerProcess> servers)
            throws Exception {
        try (Load load = load(nodes, method, requests)) {
            return load.cpuMicros(servers, WARM_UP, TIME);
        }
    }

    private static double medianMillis(Nodes nodes) throws Exception {
        HeartbeatRequest heartbeat = HeartbeatRequest.parseFrom(Nodes.heartbeat(0));
        double[] millis = new double[ONE_BY_ONE];
        for (int i = 0; i < ONE_BY_ONE; i++) {
            long sent = System.nanoTime();
            Nodes.await(nodes.stub(1).heartbeat(heartbeat));
            millis[i] = (System.nanoTime() - sent) / 1e6;
        }
        Arrays.sort(millis);
        return millis[ONE_BY_ONE / 2];
    }
}
