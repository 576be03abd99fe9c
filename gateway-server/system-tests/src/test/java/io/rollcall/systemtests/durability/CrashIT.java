package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.Member;
import io.rollcall.server.CrashingGateway;
import io.rollcall.server.store.OlderStore;
import io.rollcall.server.watch.Follower;
import io.rollcall.server.watch.Replay;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.Script;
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
import java.nio.file.StandardCopyOption;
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
 * What was acknowledged is there after kill -9 at any instant (D1), nothing else was ever seen (D2), and nobody founds
 * twice, leads in an older term or takes up a revision again (B2, L1, W1).
 *
 * <p>Clients of two namespaces act at random and keep a history; a watcher of each sees it happen, and another one hears
 * of it only after each restart. The long tests begin with each kind of store, and kill some gateways while they start.
 * {@code -Drollcall.crashes=…} says how many crashes each test has, {@code -Drollcall.seed=…} repeats what the clients chose,
 * though not the instant at which the system let them. The usual run crashes less often than {@code -Drollcall.all=true}.
 *
 * <p>The fault that asked for the other beginnings: a restored store that was killed once was refused for ever.
 */
class CrashIT {
    private static final int NODES = 3;
    private static final boolean ALL = Boolean.getBoolean("rollcall.all");
    /** These repeat the tests on SQLite, and so have fewer rounds. */
    private static final boolean HAS_MORE_ROUNDS = ALL && !GatewayBuilder.isEtcdRun();

    /** When the store is opened, about: a start is killed at some instant between these. */
    private static final int EARLIEST_MILLIS = 200;

    private static final int LATEST_MILLIS = 1_400;

    @TempDir
    private Path dir;

    private final AtomicLong counter = new AtomicLong();
    private final Map<String, Tenant> tenants = Map.of("alpha", new Tenant(), "beta", new Tenant());

    /** One namespace, through all crashes. */
    private static final class Tenant {
        private final AcknowledgedHistory history = new AcknowledgedHistory();
        private final Replay seen = new Replay();
        private final Replay heard = new Replay();
    }

    private GatewayBuilder gateway() {
        return GatewayBuilder.in(dir).options(GatewayBuilder.NO_RATE_LIMITS).options("--cluster-lease=1m");
    }

    private static MemberChannel operator(RunningGateway gateway, String namespace) throws Exception {
        Member member = gateway.certs().namespace(namespace).operator();
        return new MemberChannel(gateway, member.credential(), member.token());
    }

    @Test
    @Tag("etcd")
    void d1_b2_l1_w1_whatWasAcknowledged_survivesKillMinus9_atAnyInstant() throws Exception {
        surviveCrashes(HAS_MORE_ROUNDS ? 8 : 3);
    }

    @Test
    @Tag("long")
    void d1_aRestoredBackup_survivesKillMinus9() throws Exception {
        gateway().start().shutDown();
        Path copy = dir.resolve("copy.db");
        Script.output("backup", "--data-dir", dir.resolve("data"), copy);
        Files.move(copy, dir.resolve("data/registry.db"), StandardCopyOption.REPLACE_EXISTING);
        surviveCrashes(2);
    }

    @Test
    @Tag("long")
    void d1_aMigratedStore_survivesKillMinus9() throws Exception {
        OlderStore.write(OlderStore.UNSERVED, dir.resolve("data"));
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
                MemberChannel one = operator(gateway, "alpha")) {
            disk.fill();
            ResetBootstrapRequest reset = ResetBootstrapRequest.newBuilder()
                    .setForce(true)
                    .setReason("to fill the log")
                    .build();
            // The log may have room for a change or two; what is refused then must not be there later.
            await().until(() -> {
                try {
                    GatewayServiceGrpc.newBlockingStub(one.channel()).resetBootstrap(reset);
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

    private void surviveCrashes(int usually) throws Exception {
        int crashes = Integer.getInteger("rollcall.crashes", usually);
        long seed = Long.getLong("rollcall.seed", System.nanoTime());
        Random random = new Random(seed);
        try {
            for (int crash = 0; crash < crashes; crash++) {
                if (ALL && crash % 8 < 2) { // the first starts have the most to do
                    killWhileStarting(random);
                }
                try (GatewayProcess gateway = gateway().startProcess()) {
                    check(gateway);
                    liveUntil(gateway, random, () -> {
                        awaitActs(20 + random.nextInt(60));
                        gateway.process().kill();
                    });
                }
            }
            restartAndCheck();
        } catch (AssertionError e) {
            throw new AssertionError("repeat with -Drollcall.seed=" + seed, e);
        }
        System.out.printf("D1: %d acknowledged registrations and removals through %d crashes%n", acts(), crashes);
    }

    private void killWhileStarting(Random random) throws InterruptedException {
        try (ChildProcess starting = new GatewayJvm().run(gateway().arguments())) {
            Thread.sleep(EARLIEST_MILLIS + random.nextInt(LATEST_MILLIS - EARLIEST_MILLIS));
            starting.kill();
        }
    }

    private void restartAndCheck() throws Exception {
        try (InProcessGateway gateway = gateway().start()) {
            check(gateway);
        }
    }

    private void awaitActs(int more) {
        int due = acts() + more;
        await().pollInterval(Duration.ofMillis(1)).until(() -> acts() >= due);
    }

    private int acts() {
        return tenants.values().stream()
                .mapToInt(tenant -> tenant.history.acts())
                .sum();
    }

    /** {@link RestartIT} crashes at the same points in the default run, without concurrent clients. */
    @Tag("long")
    @Tag("etcd")
    @ParameterizedTest
    @EnumSource(CrashingGateway.Point.class)
    void d1_d2_whatWasAcknowledged_survivesACrashAtEachPointOfACommit(CrashingGateway.Point point) throws Exception {
        Random random = new Random(point.ordinal());
        restartAndCheck(); // both watchers begin with nothing
        for (int commit : HAS_MORE_ROUNDS ? List.of(1, 7, 40) : List.of(7)) {
            try (GatewayProcess gateway = Crashes.startCrashing(gateway(), point, commit)) {
                liveUntil(gateway, random, () -> {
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

    /** With {@code --all}, the gateway is a process that receives SIGTERM. */
    @Test
    @Tag("etcd")
    void d1_whatWasAcknowledged_isThereAfterAShutdownUnderLoad() throws Exception {
        try (RunningGateway gateway = ALL ? gateway().startProcess() : gateway().start()) {
            check(gateway);
            liveUntil(gateway, new Random(3), () -> {
                awaitActs(20);
                gateway.shutDown();
            });
        }
        restartAndCheck();
    }

    /** What brings a gateway's life to its end. */
    private interface End {
        void come() throws Exception;
    }

    /** All act for a while, then the gateway is gone, and they with it. */
    private void liveUntil(RunningGateway gateway, Random random, End end) throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        for (String namespace : List.of("alpha", "beta")) {
            Tenant tenant = tenants.get(namespace);
            DevNamespace members = gateway.certs().namespace(namespace);
            for (int node = 0; node <= NODES; node++) {
                Member member = node == 0 ? members.operator() : members.node(node);
                Random chance = new Random(random.nextLong());
                clients.add(CompletableFuture.runAsync(
                        new RandomClient(gateway, member, node, tenant.history, counter, chance, stop),
                        client -> new Thread(client, "random-client").start()));
            }
        }
        try (MemberChannel alpha = operator(gateway, "alpha");
                MemberChannel beta = operator(gateway, "beta")) {
            Follower ofAlpha = new Follower(alpha.channel(), tenants.get("alpha").seen, Integer.MAX_VALUE);
            Follower ofBeta = new Follower(beta.channel(), tenants.get("beta").seen, Integer.MAX_VALUE);
            try {
                end.come();
            } finally {
                stop.set(true);
            }
            CompletableFuture.allOf(clients.toArray(CompletableFuture[]::new)).join();
            requireNoAssertion(ofAlpha.awaitEnd());
            requireNoAssertion(ofBeta.awaitEnd());
        }
    }

    private static void requireNoAssertion(Throwable end) {
        if (end instanceof AssertionError failed) {
            throw failed;
        }
    }

    /** What a gateway shows that has just started. */
    private void check(RunningGateway gateway) throws Exception {
        for (String namespace : List.of("alpha", "beta")) {
            try (MemberChannel channel = operator(gateway, namespace)) {
                Tenant tenant = tenants.get(namespace);
                GatewayServiceBlockingStub stub = GatewayServiceGrpc.newBlockingStub(channel.channel());
                long revision =
                        stub.getStats(GetStatsRequest.getDefaultInstance()).getRevision();
                catchUp(channel, tenant.seen, revision);
                catchUp(channel, tenant.heard, revision);
                assertThat(tenant.seen.resyncs())
                        .as("all that was missed is still held")
                        .isZero();
                assertThat(tenant.heard.resyncs()).isZero();
                assertThat(tenant.seen.applied().equals(tenant.heard.applied()))
                        .as("D2, W1: what was seen before the crash is what there is after it")
                        .isTrue();
                assertThat(tenant.seen.view()).isEqualTo(tenant.heard.view());
                GetNodesResponse nodes = stub.getNodes(GetNodesRequest.newBuilder()
                        .addAllStatuses(List.of("active", "suspected", "failed"))
                        .build());
                tenant.history.check(nodes, stub.getLeader(GetLeaderRequest.getDefaultInstance()));
                tenant.history.check(tenant.heard.applied());
            }
        }
    }

    private static void catchUp(MemberChannel channel, Replay replay, long revision) throws InterruptedException {
        Follower follower = new Follower(channel.channel(), replay, Integer.MAX_VALUE);
        await().until(() -> replay.revision() >= revision);
        follower.cut();
    }
}
