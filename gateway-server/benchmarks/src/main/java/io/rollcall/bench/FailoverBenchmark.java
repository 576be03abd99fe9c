package io.rollcall.bench;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.server.store.audit.AuditSource;
import io.rollcall.server.store.etcd.Etcd.Listener;
import io.rollcall.server.store.etcd.Etcd.WatchHandle;
import io.rollcall.server.store.etcd.EtcdClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Measures failover between two gateways. Namespaces are hashed into 64 groups, called slots, and one gateway initially
 * owns all slots. The benchmark kills that gateway, and measures how long the other gateway takes to claim the slots
 * and start tracking the leases of all nodes.
 *
 * <p>The benchmark watches etcd to detect when the first slot is claimed. It reads the new owner's audit log to find
 * out when lease tracking started for each namespace.
 */
record FailoverBenchmark(Build build, Path certs, Path scratch) {
    private static final int NODES = 100_000;
    private static final int ROUNDS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern OPENED = Pattern.compile("\"time\":\"([^\"]+)\",\"event\":\"namespace-opened\"");

    /**
     * The namespaces to create. Namespaces are hashed into 64 slots, and this list is long enough that every slot gets
     * at least one namespace.
     */
    private static final List<String> NAMESPACES =
            IntStream.rangeClosed(1, 250).mapToObj(number -> "tenant-" + number).toList();

    void measure() throws Exception {
        Table table = new Table(
                "Failover after the owning gateway is killed with kill -9 (" + NODES + " nodes in " + NAMESPACES.size()
                        + " namespaces, single-member etcd)",
                "round",
                "time from kill to start of takeover, ms",
                "time from start of takeover until all namespaces are served, ms");
        if (!Etcd.isInstalled()) {
            return;
        }
        try (Closer closer = Closer.create()) {
            int port = closer.register(Etcd.start(certs, Files.createTempDirectory(scratch, "etcd")))
                    .port();
            Path filled = PrefilledStore.create(scratch, NAMESPACES, NODES / NAMESPACES.size());
            importNamespaces(filled, Etcd.settingsWithoutNamespaces(certs));
            PrefilledStore.copyToEtcd(filled, Etcd.address(certs, port));
            List<String> options = new ArrayList<>(Etcd.gatewayClusterOptions(certs, port));
            options.addAll(Nodes.LONG_TIMEOUTS);
            // With this lease TTL, a running gateway waits six minutes before it hands some of its namespaces over to a
            // gateway that has just started. The first gateway therefore still owns all namespaces when the benchmark
            // kills it.
            options.add("--cluster-lease-ttl=1m");
            ServerProcess owner = closer.register(
                    ServerProcess.gateway(build, certs, Files.createTempDirectory(scratch, "takeovers"), options));
            for (int round = 1; round <= ROUNDS; round++) {
                Path dataDir = Files.createTempDirectory(scratch, "takeovers");
                ServerProcess successor = closer.register(ServerProcess.gateway(build, certs, dataDir, options));
                try (EtcdClient etcd = new EtcdClient(Etcd.address(certs, port))) {
                    FirstClaimListener claim = new FirstClaimListener();
                    WatchHandle watch = etcd.watch(ByteString.copyFromUtf8(Etcd.PREFIX + "w/slot/"), 0, claim);
                    Thread.sleep(5_000); // Wait for the etcd watch to start and the gateways to connect.
                    Instant killed = Instant.now();
                    owner.kill();
                    Instant claimed = claim.claimedAt.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                    table.row(
                            round,
                            Duration.between(killed, claimed).toMillis(),
                            Duration.between(claimed, lastOpened(dataDir)).toMillis());
                    watch.close();
                }
                owner = successor;
            }
        }
        System.out.print(table);
    }

    /**
     * Starts and stops a standalone gateway, which copies the benchmark's namespaces from its configuration into the
     * store in {@code dataDir}. No node connects during this benchmark, so all namespaces can use the same trust bundle
     * and signing keys.
     */
    private void importNamespaces(Path dataDir, String settings) throws IOException {
        StringBuilder text = new StringBuilder(settings + "namespaces:\n");
        for (String name : NAMESPACES) {
            text.append("  " + name + ": {trust-bundle: bench/ca.pem, jwks: bench/jwks.json, issuer: " + name + "}\n");
        }
        List<String> options = new ArrayList<>(Nodes.LONG_TIMEOUTS);
        options.add("--config=" + Files.writeString(certs.resolve("gateway-for-takeovers.yaml"), text));
        ServerProcess.gateway(build, certs, dataDir, options).close();
    }

    private static Instant lastOpened(Path dataDir) throws IOException, InterruptedException {
        for (long waited = 0; waited < TIMEOUT.toSeconds(); waited++) {
            Thread.sleep(1_000);
            List<Instant> opened = new ArrayList<>();
            new AuditSource(dataDir)
                    .forEach(record ->
                            OPENED.matcher(record).results().forEach(time -> opened.add(Instant.parse(time.group(1)))));
            if (opened.size() == NAMESPACES.size()) {
                return Collections.max(opened);
            }
        }
        throw new IOException("the standby gateway did not take over all namespaces in time");
    }

    private static final class FirstClaimListener implements Listener {
        private final CompletableFuture<Instant> claimedAt = new CompletableFuture<>();

        @Override
        public void changed(List<Event> events) {
            if (events.stream().anyMatch(event -> event.getType() == Event.EventType.PUT)) {
                claimedAt.complete(Instant.now());
            }
        }

        @Override
        public void compacted(long revision) {
            claimedAt.completeExceptionally(new IOException("etcd canceled the watch"));
        }

        @Override
        public void rolledBack(long revision) {
            compacted(revision);
        }
    }
}
