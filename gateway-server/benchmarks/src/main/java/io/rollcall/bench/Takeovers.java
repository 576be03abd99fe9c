package io.rollcall.bench;

import com.google.common.io.Closer;
import com.google.protobuf.ByteString;
import io.rollcall.etcd.Event;
import io.rollcall.server.store.etcd.Etcd.Listener;
import io.rollcall.server.store.etcd.Etcd.Watching;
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
 * Measures how long a gateway takes to begin the leases of all 64 slots when the other one is killed. A watch of etcd tells when
 * the first slot is claimed; the audit log has a line for each namespace once its leases run.
 */
final class Takeovers {
    private static final int NODES = 100_000;
    private static final int ROUNDS = 3;
    private static final Duration LONGEST = Duration.ofMinutes(2);
    private static final Pattern OPENED = Pattern.compile("\"time\":\"([^\"]+)\",\"event\":\"namespace-opened\"");

    /** Enough that each slot has some. */
    private static final List<String> NAMESPACES =
            IntStream.rangeClosed(1, 250).mapToObj(number -> "tenant-" + number).toList();

    private final Build build;
    private final Path certs;
    private final Path scratch;

    Takeovers(Build build, Path certs, Path scratch) {
        this.build = build;
        this.certs = certs;
        this.scratch = scratch;
    }

    Table measure() throws Exception {
        Table table = new Table(
                "Failover of " + NODES + " nodes in " + NAMESPACES.size()
                        + " namespaces after kill -9, on an etcd with one member",
                "round",
                "kill to claim ms",
                "claim to last lease ms");
        if (!Etcd.isInstalled()) {
            return table.row("skipped");
        }
        try (Closer closer = Closer.create()) {
            int port = closer.register(Etcd.start(certs, Files.createTempDirectory(scratch, "etcd")))
                    .port();
            Path filled = Files.createTempDirectory(scratch, "takeovers");
            FilledStore.make(filled, NAMESPACES, NODES / NAMESPACES.size());
            FilledStore.copy(filled, Etcd.address(certs, port));
            List<String> options = new ArrayList<>(Etcd.asSharedStore(certs, port));
            options.add("--config=" + configuration());
            ServerProcess owner = closer.register(
                    ServerProcess.gateway(build, certs, Files.createTempDirectory(scratch, "takeovers"), options));
            for (int round = 1; round <= ROUNDS; round++) {
                Path dataDir = Files.createTempDirectory(scratch, "takeovers");
                ServerProcess heir = closer.register(ServerProcess.gateway(build, certs, dataDir, options));
                try (EtcdClient etcd = new EtcdClient(Etcd.address(certs, port))) {
                    FirstClaim claim = new FirstClaim();
                    Watching watching = etcd.watch(ByteString.copyFromUtf8(Etcd.PREFIX + "w/slot/"), 0, claim);
                    Thread.sleep(5_000); // the watch begins, and the gateways connect
                    Instant killed = Instant.now();
                    owner.kill();
                    Instant claimed = claim.at.get(LONGEST.toSeconds(), TimeUnit.SECONDS);
                    table.row(
                            round,
                            Duration.between(killed, claimed).toMillis(),
                            Duration.between(claimed, lastOpened(dataDir)).toMillis());
                    watching.close();
                }
                owner = heir;
            }
        }
        return table;
    }

    /** Returns a configuration with these namespaces alone. No node connects, so they share their keys. */
    private Path configuration() throws IOException {
        StringBuilder text = new StringBuilder(
                Files.readString(certs.resolve("gateway.yaml")).replaceFirst("(?s)(\nnamespaces:\n).*", "$1"));
        for (String name : NAMESPACES) {
            text.append("  " + name + ": {trust-bundle: bench/ca.pem, jwks: bench/jwks.json, issuer: " + name + "}\n");
        }
        return Files.writeString(certs.resolve("gateway-for-takeovers.yaml"), text);
    }

    private static Instant lastOpened(Path dataDir) throws IOException, InterruptedException {
        for (long waited = 0; waited < LONGEST.toSeconds(); waited++) {
            Thread.sleep(1_000);
            List<Instant> opened = OPENED.matcher(Files.readString(dataDir.resolve("audit/audit-000001.jsonl")))
                    .results()
                    .map(line -> Instant.parse(line.group(1)))
                    .toList();
            if (opened.size() == NAMESPACES.size()) {
                return Collections.max(opened);
            }
        }
        throw new IOException("the gateway did not take over all namespaces");
    }

    private static final class FirstClaim implements Listener {
        private final CompletableFuture<Instant> at = new CompletableFuture<>();

        @Override
        public void changed(List<Event> events) {
            if (events.stream().anyMatch(event -> event.getType() == Event.EventType.PUT)) {
                at.complete(Instant.now());
            }
        }

        @Override
        public void compacted(long revision) {
            at.completeExceptionally(new IOException("etcd has ended the watch"));
        }

        @Override
        public void wentBack(long revision) {
            compacted(revision);
        }
    }
}
