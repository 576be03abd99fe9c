package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.Tool;
import io.rollcall.systemtests.harness.ChildProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayJvm;
import io.rollcall.systemtests.harness.GuideText;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.Script;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests etcd maintenance scenarios (exhausted space quota, compaction, restore from a backup) and the related scripts.
 */
class EtcdMaintenanceIT {
    @TempDir
    private Path dir;

    private GatewayBuilder first(EtcdProcess etcd) {
        return GatewayPair.first(dir, "--store", "etcd", "--etcd-endpoints", etcd.endpoints());
    }

    private EtcdProcess start(String name, String... options) throws IOException {
        return EtcdProcess.start(Files.createDirectory(dir.resolve(name)), 1, options);
    }

    private static void registerLarge(MemberChannel channel, int incarnation) {
        Map<String, String> metadata =
                IntStream.range(0, 15).boxed().collect(Collectors.toMap(key -> "key" + key, _ -> "x".repeat(1_000)));
        stub(channel)
                .registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(1)
                        .setIpAddress("10.0.0.1")
                        .setPort(5000)
                        .setIncarnation(incarnation)
                        .putAllMetadata(metadata)
                        .build());
    }

    /**
     * Fills etcd to its space quota. Verifies that changes fail with a clear error (D3), that no node expires (T4), and
     * that the recovery steps in the runbook work.
     */
    @Test
    @Tag("long")
    void whenEtcdIsFull_changesAreRefused_heartbeatsContinue_andAnAlarmIsRaised() throws Exception {
        try (EtcdProcess etcd = start("etcd", "--quota-backend-bytes=4000000");
                RestrictedEtcd restricted = new RestrictedEtcd(etcd);
                InProcessGateway gateway = GatewayPair.first(dir, "--etcd-endpoints=127.0.0.1:" + restricted.port())
                        .options(GatewayBuilder.NO_RATE_LIMITS)
                        .start();
                MemberChannel node1 = node(gateway, 1)) {
            // Register until etcd is full. A refused call does not prove that etcd is full, because a slow etcd also
            // causes refusals, so wait for etcd's NOSPACE alarm too.
            for (int incarnation = 1;
                    !(isRefused(node1, incarnation) && etcd.ctl("alarm", "list").contains("NOSPACE"));
                    incarnation++) {
                assertThat(incarnation)
                        .as("number of 30 kB registrations before etcd is full")
                        .isLessThan(900);
            }
            // Advance the clock past the TTL of the gateway's etcd lease. To keep acknowledging heartbeats, the gateway
            // must be able to renew that lease while etcd is full.
            gateway.clock().jump(GatewayPair.LEASE.multipliedBy(2));
            long session = stub(node1)
                    .getNodes(GetNodesRequest.getDefaultInstance())
                    .getNodes(0)
                    .getIncarnation();
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .untilAsserted(() ->
                            assertThat(heartbeat(node1, 1, session).getStatus()).isEqualTo("acknowledged"));
            gateway.awaitLogged("etcd has no space left");
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_alarm{namespace=\"gateway\",type=\"etcd_space\"} 1.0"));

            gateway.awaitReadiness(503);
            assertThat(gateway.probe("/readyz?allow-stale")).isEqualTo(200);

            GatewayBuilder second = GatewayPair.second(gateway, dir, "--etcd-endpoints", etcd.endpoints());
            try (ChildProcess starting = new GatewayJvm().run(second.arguments())) {
                starting.awaitText("cannot start: etcd has no space left");
                try (ChildProcess runbook = followTheRunbook(etcd)) {
                    do {
                        assertThat(heartbeat(node1, 1, session).getStatus()).isEqualTo("acknowledged");
                        Thread.sleep(20);
                    } while (runbook.isAlive());
                    assertThat(runbook.exitCode()).as("%s", runbook.lines()).isZero();
                }
                starting.awaitText("Gateway ready");
            }
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class).until(() -> {
                registerLarge(node1, 5_000);
                return true;
            });
            gateway.awaitLogged("alarm cleared (was: etcd has no space left");
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_alarm{namespace=\"gateway\",type=\"etcd_space\"} 0.0"));
        }
    }

    private static ChildProcess followTheRunbook(EtcdProcess etcd) throws IOException {
        String path = Path.of(Tool.ETCDCTL.path()).getParent() + ":" + System.getenv("PATH");
        return ChildProcess.command(
                List.of("sh", "-ec", GuideText.block("gateway-clusters.md", "etcd is full", 0)),
                Map.of("ETCDCTL_ENDPOINTS", etcd.endpoints(), "PATH", path));
    }

    private static boolean isRefused(MemberChannel channel, int incarnation) {
        try {
            registerLarge(channel, incarnation);
            return false;
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            return true;
        }
    }

    /**
     * Disconnects a standby gateway from etcd, and compacts etcd's history in the meantime. Verifies that the standby
     * catches up after reconnecting (W1).
     */
    @Test
    @Tag("long")
    void aGatewayDisconnectedDuringACompaction_catchesUp() throws Exception {
        Semaphore relayPermit = new Semaphore(1);
        try (EtcdProcess etcd = start("etcd");
                Relay relay = new Relay(etcd.addresses().getFirst().port(), () -> {
                    relayPermit.acquire();
                    relayPermit.release();
                });
                InProcessGateway first = first(etcd).start();
                InProcessGateway standby = GatewayPair.second(
                                first, dir, "--store", "etcd", "--etcd-endpoints", relay.target())
                        .start();
                MemberChannel node1 = node(first, 1);
                MemberChannel node2 = node(first, 2);
                MemberChannel atStandby = node(standby, 1)) {
            register(node1, 1, 1);
            // To resume later, the watcher needs the history branch ID (comparable to a PostgreSQL timeline ID). The
            // standby includes that ID in its replies only after it has received the first change, so wait for that
            // change.
            await().until(() -> !listed(atStandby).isEmpty());
            Replay replay = new Replay();
            TestWatchClient watcher = new TestWatchClient(atStandby.channel(), replay, Integer.MAX_VALUE);
            await().until(() -> replay.revision() > 0);
            // Otherwise the standby could become stale, learn from its peer that it is behind, and close the watch.
            standby.clock().freeze();
            relayPermit.acquire();
            // Close the standby's connections to etcd. Open connections would buffer the events that the
            // standby is meant to miss.
            relay.closeConnections();
            long revision = 0;
            for (int incarnation = 2; incarnation < 20; incarnation++) {
                revision = register(node2, 2, incarnation).getRevision();
            }
            etcd.compact();
            relayPermit.release();
            long last = revision;
            await().until(() -> replay.revision() >= last);
            assertThat(listed(atStandby)).containsExactly(1, 2);
            assertThat(standby.log())
                    .anyMatch(line -> line.contains("has missed more etcd revisions than it can replay"));
            watcher.cancel();
        }
    }

    /**
     * Restores etcd from an older backup. Verifies that the gateway then refuses to start until an operator runs
     * {@code adopt-restore} (D3).
     */
    @Test
    @Tag("long")
    void aRestoredEtcd_isRefused_untilItIsAdopted() throws Exception {
        Path files = Files.createDirectory(dir.resolve("etcd"));
        Path copy = dir.resolve("copy");
        EtcdProcess etcd = EtcdProcess.start(files, 1);
        try {
            try (InProcessGateway gateway = first(etcd).start();
                    MemberChannel node1 = node(gateway, 1)) {
                register(node1, 1, 1);
            }
            EtcdProcess.Member member = etcd.members().getFirst();
            member.kill();
            run("cp", "-r", files.resolve("m0").toString(), copy.toString());
            member.start();
            etcd.awaitReady();
            try (InProcessGateway gateway = first(etcd).start();
                    MemberChannel node1 = node(gateway, 1)) {
                for (int incarnation = 2; incarnation < 20; incarnation++) {
                    register(node1, 1, incarnation);
                }
            }
            member.kill();
            run("rm", "-r", files.resolve("m0").toString());
            run("mv", copy.toString(), files.resolve("m0").toString());
            member.start();
            etcd.awaitReady();

            assertThatThrownBy(() -> first(etcd).start().close())
                    .hasMessageContaining("etcd holds an older copy of the registry than this gateway has seen");
            assertThat(Script.output("rollcall-gateway adopt-restore", arguments(first(etcd))))
                    .contains("The new registry id is ");
            try (InProcessGateway gateway = first(etcd).start();
                    MemberChannel node1 = node(gateway, 1)) {
                assertThat(listed(node1)).containsExactly(1);
                assertThat(heartbeat(node1, 1, 19).getStatus())
                        .as("a session created after the backup must register again")
                        .isEqualTo("not_found");
            }
        } finally {
            etcd.close();
        }
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    /** Migrates a registry from a single gateway's embedded store to etcd, and back. */
    @Test
    @Tag("long")
    void aRegistry_canBeMigratedToEtcdAndBack() throws Exception {
        Path single = dir.resolve("single");
        try (InProcessGateway gateway = InProcessGateway.start(single, "--store", "sqlite");
                MemberChannel node1 = node(gateway, 1)) {
            register(node1, 1, 11);
        }
        Path copy = dir.resolve("backup.zip");
        Script.output("rollcall-gateway backup", "--data-dir", single.resolve("data"), copy);
        GatewayBuilder onEtcd = GatewayPair.first(dir);
        assertThat(Script.output("rollcall-gateway restore", arguments(onEtcd, copy)))
                .contains("Restored the backup");
        Script.Result secondRestore = Script.run("rollcall-gateway restore", arguments(onEtcd, copy));
        assertThat(secondRestore.output()).contains("Nothing was restored: etcd under /", "already has data");
        assertThat(secondRestore.exit()).isEqualTo(1);
        try (InProcessGateway gateway = onEtcd.start();
                MemberChannel node1 = node(gateway, 1);
                MemberChannel node2 = node(gateway, 2)) {
            assertThat(register(node1, 1, 11).getStatus()).isEqualTo("updated");
            register(node2, 2, 21);
        }
        Path exported = dir.resolve("exported.zip");
        assertThat(Script.output("rollcall-gateway backup", arguments(onEtcd, exported)))
                .contains("2 namespaces, 2 nodes");
        Script.output(
                "rollcall-gateway restore", "--data-dir", Files.createDirectories(dir.resolve("home/data")), exported);
        try (InProcessGateway gateway = InProcessGateway.start(dir.resolve("home"), "--store", "sqlite");
                MemberChannel node1 = node(gateway, 1)) {
            assertThat(listed(node1)).containsExactly(1, 2);
        }
    }

    /** Returns the command-line arguments that point a maintenance script at the given gateway's etcd. */
    private static Object[] arguments(GatewayBuilder gateway, Path... file) {
        // These commands open no peer port, so they must work without its credentials.
        List<String> noPeers = List.of("--peer-certificate=", "--peer-key-file=", "--peer-ca=");
        return Stream.of(List.of(file), gateway.arguments(), noPeers)
                .flatMap(List::stream)
                .toArray();
    }
}
