package io.rollcall.bench;

import com.google.common.collect.Multiset;
import com.google.common.io.Closer;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Grows one cluster to thousands of watching members, kills and restarts each gateway in turn, and then lets half of
 * the members fail together. The gateways have the default quotas, and the default timing of a managed namespace. The
 * run fails if a live member expires, or if a small cluster of another tenant stops working.
 */
final class LimitBenchmark {
    private static final int MEMBERS = Integer.getInteger("rollcall.members", 5_000);
    private static final int JOINS_PER_SECOND = Integer.getInteger("rollcall.joinRate", 80);
    private static final int GATEWAYS = Integer.getInteger("rollcall.gateways", 1);
    private static final boolean FREEZES = Boolean.getBoolean("rollcall.freeze");

    private static final List<String> MANAGED_TIMING = List.of("--heartbeat-interval=5s", "--node-timeout=30s");
    private static final Duration MAX_PHASE_TIME = Duration.ofMinutes(5);
    private static final Duration IDLE_TIME = Duration.ofSeconds(15);

    private static final int SMALL_MEMBERS = 5;

    /**
     * The interval between two test requests in the small cluster, which represents another tenant. The interval is
     * long enough to keep each of its members below the write rate limit.
     */
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(250);

    /**
     * The time limit for a heartbeat or an update in the small cluster, which represents another tenant. The limit is
     * one heartbeat interval. If a request takes longer, the benchmark considers that cluster to have stopped working.
     */
    private static final Duration MAX_PROBE_TIME = Duration.ofSeconds(5);

    private final Testbed testbed;
    private final Build build;
    private final List<Integer> ports = new ArrayList<>();
    private final List<String> options = new ArrayList<>(MANAGED_TIMING);
    private final List<ServerProcess> gateways = new ArrayList<>();
    private final LightCluster large;
    private final LightCluster small;
    private int updates;

    private interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    static void measure(Testbed testbed) throws Exception {
        for (Build build : testbed.builds()) {
            try (Closer closer = Closer.create()) {
                Path scratch = Files.createTempDirectory(testbed.scratch(), build.name());
                new LimitBenchmark(new Testbed(List.of(build), testbed.certs(), scratch, closer), build).run();
            }
        }
    }

    private LimitBenchmark(Testbed testbed, Build build) throws IOException {
        this.testbed = testbed;
        this.build = build;
        if (GATEWAYS > 1) {
            startEtcd();
        }
        for (int index = 0; index < GATEWAYS; index++) {
            ports.add(ServerProcess.freePort());
            gateways.add(startGateway(index));
        }
        large = testbed.closer().register(new LightCluster(testbed.certs(), Nodes.NAMESPACE, MEMBERS, ports, FREEZES));
        small = testbed.closer()
                .register(new LightCluster(testbed.certs(), Bystander.NAMESPACE, SMALL_MEMBERS, ports, false));
    }

    /**
     * Starts etcd, and fills it with the benchmark's namespaces. Gateways that use etcd read no namespaces from their
     * configuration, so a standalone gateway imports the namespaces first, and its store is then copied to etcd.
     */
    private void startEtcd() throws IOException {
        Path certs = testbed.certs();
        Path imported = testbed.scratch().resolve("imported");
        ServerProcess.gateway(build, certs, imported, MANAGED_TIMING).close();
        int port =
                testbed.closer().register(Etcd.start(certs, testbed.scratch())).port();
        PrefilledStore.copyToEtcd(imported, Etcd.address(certs, port));
        options.addAll(Etcd.gatewayClusterOptions(certs, port));
    }

    private ServerProcess startGateway(int index) throws IOException {
        List<String> own = new ArrayList<>(options);
        own.add("--port=" + ports.get(index));
        Path dataDir = testbed.scratch().resolve("gateway-" + index);
        return testbed.closer().register(ServerProcess.gateway(build, testbed.certs(), dataDir, own));
    }

    private void run() throws Exception {
        long start = System.nanoTime();
        small.join(JOINS_PER_SECOND);
        await("the small cluster's start", MAX_PHASE_TIME, () -> small.hasSettledSince(start));

        Phase forming = new Phase("forming at " + JOINS_PER_SECOND + " members per second");
        large.join(JOINS_PER_SECOND);
        forming.finishAfter(Duration.ZERO);

        new Phase("idle").finishAfter(IDLE_TIME);

        for (int index = 0; index < GATEWAYS; index++) {
            gateways.remove(index).kill();
            Phase restart = new Phase("after kill -9 of gateway " + (index + 1));
            gateways.add(index, startGateway(index));
            restart.finishAfter(Duration.ZERO);
        }

        Phase failure = new Phase("until the " + (FREEZES ? "frozen" : "crashed") + " half has expired");
        large.failHalf();
        failure.finishAfter(Duration.ZERO);

        // The gateway never acknowledges a heartbeat of an expired session. One more acknowledged heartbeat from each
        // running member therefore proves that none of them has expired.
        long end = System.nanoTime();
        await("the last heartbeats", MAX_PHASE_TIME, () -> large.hasSettledSince(end) && small.hasSettledSince(end));
    }

    /**
     * Waits until the condition holds, and returns the elapsed time in milliseconds. The longer the wait lasts, the
     * less often the condition is checked.
     */
    private static double await(String subject, Duration limit, Condition condition)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (!condition.holds()) {
            long waited = System.nanoTime() - start;
            if (waited > limit.toNanos()) {
                throw new IOException(subject + " took longer than " + limit.toSeconds() + " s");
            }
            LockSupport.parkNanos(Math.min(waited / 10, PROBE_INTERVAL.toNanos()));
        }
        return (System.nanoTime() - start) / 1e6;
    }

    private double gatewayCpuSeconds() throws IOException {
        double seconds = 0;
        for (ServerProcess gateway : gateways) {
            seconds += gateway.cpuMicros() / 1e6;
        }
        return seconds;
    }

    private static double ownCpuSeconds() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    /**
     * One phase of the benchmark, with its measurements. The phase begins when this object is created, and ends when
     * the large cluster has settled: the gateway lists exactly the running members as active, and each of them has
     * received the latest revision and an acknowledgment of a new heartbeat.
     */
    private final class Phase {
        private final String name;
        private final long start = System.nanoTime();
        private final double gatewayCpuBefore = gatewayCpuSeconds();
        private final double ownCpuBefore = ownCpuSeconds();
        private final boolean beginsWithOutage = gateways.size() < GATEWAYS;
        private final List<Double> heartbeatMillis = new ArrayList<>();
        private final List<Double> updateMillis = new ArrayList<>();
        private final Table table;
        private double peakMebibytes;

        Phase(String name) throws IOException {
            this.name = name;
            table = new Table(MEMBERS + " watching members, " + name, "", build.name());
        }

        /**
         * Keeps measuring the latencies of the small cluster, which represents another tenant, until this phase has
         * lasted the given time and the large cluster has settled. Then prints the results, even if the phase has
         * failed.
         */
        void finishAfter(Duration minimum) throws IOException, InterruptedException {
            try {
                if (beginsWithOutage) {
                    awaitSmallCluster();
                }
                await("the phase \"" + name + "\"", MAX_PHASE_TIME, () -> {
                    large.sampleLag();
                    probe();
                    return seconds() >= minimum.toSeconds() && large.hasSettledSince(start);
                });
            } finally {
                print();
            }
        }

        /**
         * Waits until the members of the other tenant's small cluster have reconnected after a gateway restart. They
         * may have to wait behind the large cluster's members, because the gateway learns a client's tenant only during
         * the TLS handshake, and so cannot prioritize them.
         */
        private void awaitSmallCluster() throws IOException, InterruptedException {
            long readyAt = System.nanoTime();
            table.row("time until the gateway is ready, s", seconds());
            await("the small cluster's return", MAX_PHASE_TIME, () -> small.hasSettledSince(readyAt));
            table.row("small cluster: time until it is back, s", seconds());
        }

        private void probe() throws IOException, InterruptedException {
            int id = ++updates % SMALL_MEMBERS + 1;
            LightMember member = small.live().get(id - 1);
            var heartbeat = member.call(GatewayServiceGrpc.getHeartbeatMethod(), member.heartbeat());
            heartbeatMillis.add(await("a heartbeat of the small cluster", MAX_PROBE_TIME, heartbeat::isDone));

            RegisterNodeRequest request =
                    Nodes.registration(id, "update-" + updates).setNodesLimit(0).build();
            var update = member.call(GatewayServiceGrpc.getRegisterNodeMethod(), request);
            updateMillis.add(await(
                    "an update of the small cluster",
                    MAX_PROBE_TIME,
                    () -> update.isDone() && small.hasSeen(update.join().getRevision())));

            for (ServerProcess gateway : gateways) {
                peakMebibytes = Math.max(peakMebibytes, gateway.residentMebibytes());
            }
        }

        private double seconds() {
            return (System.nanoTime() - start) / 1e9;
        }

        private void print() throws IOException {
            table.row("time, s", seconds());
            table.row("CPU of the gateways, s", gatewayCpuSeconds() - gatewayCpuBefore);
            table.row("CPU of the members, s", ownCpuSeconds() - ownCpuBefore);
            table.row("longest lag of the members' own thread, s", large.takeMaxLagSeconds());
            table.row("peak resident memory of a gateway, MiB", peakMebibytes);
            Multiset<String> events = large.takeEvents();
            table.row("resyncs", events.setCount(LightMember.RESYNC, 0));
            events.forEachEntry((reason, count) -> table.row("calls that failed with " + reason, count));
            small.takeEvents().forEachEntry((event, count) -> table.row("small cluster: " + event, count));
            addLatencies("heartbeat", heartbeatMillis);
            addLatencies("update until all see it", updateMillis);
            System.out.print(table);
        }

        private void addLatencies(String kind, List<Double> millis) {
            if (!millis.isEmpty()) {
                millis.sort(null);
                table.row("small cluster: " + kind + ", median, ms", Bystander.percentile(millis, 50));
                table.row("small cluster: " + kind + ", maximum, ms", Bystander.percentile(millis, 100));
            }
        }
    }
}
