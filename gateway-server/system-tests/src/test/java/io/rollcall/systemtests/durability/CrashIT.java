package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.app.CrashingGateway;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.server.store.backup.Backups;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.SmallDisk;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GatewayServiceGrpc.GatewayServiceBlockingStub;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.ResetBootstrapRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Kills the gateway with SIGKILL at random times, and verifies the following after each restart:
 *
 * <ul>
 *   <li>Every acknowledged change is still present (D1).
 *   <li>No client has seen a change that was lost in the crash (D2).
 *   <li>At most one session per epoch is told to bootstrap the cluster (B2).
 *   <li>No election term decreases (L1), and no revision is reused (W1).
 * </ul>
 *
 * <p>Clients in two namespaces run random operations and record the replies. In each namespace, one watcher follows the
 * changes live, and another catches up only after each restart. The tests tagged "long" use a store that was restored
 * from a backup or is on a full disk. With {@code -Drollcall.all=true}, there are
 * more crashes, and the gateway is sometimes killed during startup.
 *
 * <p>{@code -Drollcall.crashes=…} sets the number of crashes per test. {@code -Drollcall.seed=…} reproduces the
 * clients' choices, but not their timing.
 */
@Tag("e2e")
class CrashIT {
    private static final int NODES = 3;
    private static final boolean ALL = Boolean.getBoolean("rollcall.all");
    /**
     * Whether to run more crashes per test. This is false when the tests are repeated on etcd, because the extra
     * crashes have already been run on SQLite.
     */
    private static final boolean HAS_MORE_ROUNDS = ALL && !GatewayBuilder.isEtcdRun();

    /**
     * The minimum delay between launching a gateway and killing it during startup. The actual delay is random, within a
     * range chosen so that the kill is likely to occur while the gateway opens its store.
     */
    private static final int MIN_KILL_DELAY_MILLIS = 200;

    private static final int MAX_KILL_DELAY_MILLIS = 1_400;

    @TempDir
    private Path dir;

    private final AtomicLong counter = new AtomicLong();
    private final Map<String, Tenant> tenants = Map.of("alpha", new Tenant(), "beta", new Tenant());

    /** The state that the test keeps for one namespace across all crashes. */
    private static final class Tenant {
        private final AcknowledgedHistory history = new AcknowledgedHistory();
        private final Replay liveReplay = new Replay();
        private final Replay catchUpReplay = new Replay();
    }

    private GatewayBuilder gateway() {
        return GatewayBuilder.in(dir).options(GatewayBuilder.NO_RATE_LIMITS).options("--cluster-lease-ttl=1m");
    }

    private static MemberChannel operator(RunningGateway gateway, String namespace) throws Exception {
        DevCredentials credentials = gateway.certs().namespace(namespace).operator();
        return new MemberChannel(gateway, credentials.credential(), credentials.token());
    }

    @Test
    @Tag("etcd")
    void d1_b2_l1_w1_acknowledgedChanges_surviveKillMinus9AtAnyMoment() throws Exception {
        surviveCrashes(HAS_MORE_ROUNDS ? 8 : 3);
    }

    @Test
    @Tag("long")
    void d1_aRestoredBackup_survivesKillMinus9() throws Exception {
        gateway().start().shutDown();
        Path backup = dir.resolve("backup.zip");
        try (Backups backups = Backups.of(dir.resolve("data"), Clock.systemUTC(), new SecureRandom())) {
            backups.backUp(backup);
            Files.move(dir.resolve("data"), dir.resolve("old-data"));
            backups.restore(backup, new EnrollmentRestore(null, false));
        }
        // A restored namespace refuses new nodes until its members have had time to return (B11), or until a reset.
        try (InProcessGateway restored = gateway().start()) {
            check(restored); // The watchers must see every change, including the resets.
            for (String namespace : tenants.keySet()) {
                try (MemberChannel channel = operator(restored, namespace)) {
                    GatewayServiceGrpc.newBlockingStub(channel.channel())
                            .resetBootstrap(ResetBootstrapRequest.newBuilder()
                                    .setForce(true)
                                    .setReason("no cluster is running")
                                    .build());
                }
            }
        }
        surviveCrashes(2);
    }

    @Test
    @Tag("long")
    void d1_aStoreWhoseDiskWasFull_survivesKillMinus9() throws Exception {
        try (SmallDisk disk = new SmallDisk(dir.resolve("data"), "64m")) {
            killOnFullDisk(disk);
            surviveCrashes(2);
        }
    }

    private void killOnFullDisk(SmallDisk disk) throws Exception {
        try (GatewayProcess gateway = gateway().startProcess();
                MemberChannel channel = operator(gateway, "alpha")) {
            disk.fill();
            ResetBootstrapRequest reset = ResetBootstrapRequest.newBuilder()
                    .setForce(true)
                    .setReason("to fill the log")
                    .build();
            // Send changes until one is refused. Although the disk is full, the first few changes may fit in blocks
            // that are already allocated. The refused change must not appear after the restart.
            await().until(() -> {
                try {
                    GatewayServiceGrpc.newBlockingStub(channel.channel()).resetBootstrap(reset);
                    return false;
                } catch (StatusRuntimeException refused) {
                    return refused.getStatus().getCode() == Status.Code.UNAVAILABLE;
                }
            });
            gateway.process().kill();
            gateway.process().exitCode();
        }
        disk.free();
    }

    private void surviveCrashes(int defaultCrashes) throws Exception {
        int crashes = Integer.getInteger("rollcall.crashes", defaultCrashes);
        long seed = Long.getLong("rollcall.seed", System.nanoTime());
        Random random = new Random(seed);
        try {
            for (int crash = 0; crash < crashes; crash++) {
                // In the first two of every eight rounds, also kill a gateway while it is starting. Rounds 0 and 1 are
                // included on purpose, because the earliest startups do the most initialization work.
                if (ALL && crash % 8 < 2) {
                    killWhileStarting(random);
                }
                try (GatewayProcess gateway = gateway().startProcess()) {
                    check(gateway);
                    runLoadUntil(gateway, random, () -> {
                        awaitOperations(20 + random.nextInt(60));
                        gateway.process().kill();
                    });
                }
            }
            restartAndCheck();
        } catch (AssertionError e) {
            throw new AssertionError("repeat with -Drollcall.seed=" + seed, e);
        }
        System.out.printf(
                "D1: %d acknowledged registrations and removals through %d crashes%n", operationCount(), crashes);
    }

    private void killWhileStarting(Random random) throws InterruptedException {
        try (ChildProcess starting = new GatewayJvm().run(gateway().arguments())) {
            Thread.sleep(MIN_KILL_DELAY_MILLIS + random.nextInt(MAX_KILL_DELAY_MILLIS - MIN_KILL_DELAY_MILLIS));
            starting.kill();
        }
    }

    private void restartAndCheck() throws Exception {
        try (InProcessGateway gateway = gateway().start()) {
            check(gateway);
        }
    }

    private void awaitOperations(int more) {
        int target = operationCount() + more;
        await().pollInterval(Duration.ofMillis(1)).until(() -> operationCount() >= target);
    }

    private int operationCount() {
        return tenants.values().stream()
                .mapToInt(tenant -> tenant.history.operationCount())
                .sum();
    }

    /**
     * Crashes the gateway at each stage of a commit while clients are running. This test is tagged "long". In the
     * default run, {@link RestartIT} covers the same stages without concurrent clients.
     */
    @Tag("long")
    @Tag("etcd")
    @ParameterizedTest
    @EnumSource(CrashingGateway.Point.class)
    void d1_d2_acknowledgedChanges_surviveACrashAtEachPointOfACommit(CrashingGateway.Point point) throws Exception {
        Random random = new Random(point.ordinal());
        restartAndCheck(); // gives both watchers their initial snapshot before any change is made
        for (int commit : HAS_MORE_ROUNDS ? List.of(1, 7, 40) : List.of(7)) {
            try (GatewayProcess gateway = Crashes.startCrashing(gateway(), point, commit)) {
                runLoadUntil(gateway, random, () -> {
                    if (point == CrashingGateway.Point.BEFORE_WRITE) {
                        gateway.process().awaitLine(CrashingGateway.BLOCKED);
                        gateway.process().kill();
                    } else {
                        assertThat(gateway.process().exitCode()).isEqualTo(CrashingGateway.EXIT_CODE);
                    }
                });
            }
            restartAndCheck();
        }
    }

    /**
     * By default, the gateway runs in this JVM and is shut down directly. Under {@code scripts/test --all}, it runs as
     * a separate process and is shut down with SIGTERM.
     */
    @Test
    @Tag("etcd")
    void d1_acknowledgedChanges_surviveAShutdownUnderLoad() throws Exception {
        try (RunningGateway gateway = ALL ? gateway().startProcess() : gateway().start()) {
            check(gateway);
            runLoadUntil(gateway, new Random(3), () -> {
                awaitOperations(20);
                gateway.shutDown();
            });
        }
        restartAndCheck();
    }

    /** An action that kills or shuts down the gateway. */
    private interface Termination {
        void run() throws Exception;
    }

    /**
     * Runs the random clients and live watchers until {@code termination} has stopped the gateway. Returns after the
     * clients and watchers have finished.
     */
    private void runLoadUntil(RunningGateway gateway, Random random, Termination termination) throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        for (String namespace : List.of("alpha", "beta")) {
            Tenant tenant = tenants.get(namespace);
            DevNamespace namespaceCerts = gateway.certs().namespace(namespace);
            for (int node = 0; node <= NODES; node++) {
                DevCredentials credentials = node == 0 ? namespaceCerts.operator() : namespaceCerts.node(node);
                Random clientRandom = new Random(random.nextLong());
                clients.add(CompletableFuture.runAsync(
                        new RandomClient(gateway, credentials, node, tenant.history, counter, clientRandom, stop),
                        client -> new Thread(client, "random-client").start()));
            }
        }
        try (MemberChannel alpha = operator(gateway, "alpha");
                MemberChannel beta = operator(gateway, "beta")) {
            TestWatchClient alphaWatcher =
                    new TestWatchClient(alpha.channel(), tenants.get("alpha").liveReplay, Integer.MAX_VALUE);
            TestWatchClient betaWatcher =
                    new TestWatchClient(beta.channel(), tenants.get("beta").liveReplay, Integer.MAX_VALUE);
            try {
                termination.run();
            } finally {
                stop.set(true);
            }
            CompletableFuture.allOf(clients.toArray(CompletableFuture[]::new)).join();
            rethrowIfAssertionError(alphaWatcher.awaitClose());
            rethrowIfAssertionError(betaWatcher.awaitClose());
        }
    }

    private static void rethrowIfAssertionError(Throwable cause) {
        if (cause instanceof AssertionError failed) {
            throw failed;
        }
    }

    /**
     * Verifies that a newly started gateway's state is consistent with all replies and watch events received so far.
     */
    private void check(RunningGateway gateway) throws Exception {
        for (String namespace : List.of("alpha", "beta")) {
            try (MemberChannel channel = operator(gateway, namespace)) {
                Tenant tenant = tenants.get(namespace);
                GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(channel.channel());
                long revision =
                        stub.getStats(GetStatsRequest.getDefaultInstance()).getRevision();
                catchUp(channel, tenant.liveReplay, revision);
                catchUp(channel, tenant.catchUpReplay, revision);
                assertThat(tenant.liveReplay.resyncs())
                        .as("all missed changes are still retained")
                        .isZero();
                assertThat(tenant.catchUpReplay.resyncs()).isZero();
                assertThat(tenant.liveReplay.applied().equals(tenant.catchUpReplay.applied()))
                        .as("D2, W1: the changes seen before the crash match the history after it")
                        .isTrue();
                assertThat(tenant.liveReplay.view()).isEqualTo(tenant.catchUpReplay.view());
                GetNodesResponse nodes = stub.getNodes(GetNodesRequest.newBuilder()
                        .addAllStatuses(List.of("active", "suspected", "failed"))
                        .build());
                tenant.history.check(nodes, stub.getLeader(GetLeaderRequest.getDefaultInstance()));
                tenant.history.check(tenant.catchUpReplay.applied());
            }
        }
    }

    private static void catchUp(MemberChannel channel, Replay replay, long revision) throws InterruptedException {
        TestWatchClient follower = new TestWatchClient(channel.channel(), replay, Integer.MAX_VALUE);
        await().until(() -> replay.revision() >= revision);
        follower.cancel();
    }
}
