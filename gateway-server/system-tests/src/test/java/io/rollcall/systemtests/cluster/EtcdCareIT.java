package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.beat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.watch.Follower;
import io.rollcall.server.watch.Replay;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.Script;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators of etcd live through: no space, compaction, a copy put back; and the scripts for it. */
class EtcdCareIT {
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
                IntStream.range(0, 15).boxed().collect(Collectors.toMap(key -> "key" + key, key -> "x".repeat(1_000)));
        var unused = stub(channel)
                .registerNode(RegisterNodeRequest.newBuilder()
                        .setNodeId(1)
                        .setIpAddress("10.0.0.1")
                        .setPort(5000)
                        .setIncarnation(incarnation)
                        .putAllMetadata(metadata)
                        .build());
    }

    /** D3, T4: and the remedy that the alarm names. */
    @Test
    void withoutSpace_changesAreRefused_heartbeatsGoOn_andItsAlarmSaysWhatToDo() throws Exception {
        try (EtcdProcess etcd = start("etcd", "--quota-backend-bytes=4000000");
                InProcessGateway gateway =
                        first(etcd).options(GatewayBuilder.NO_RATE_LIMITS).start();
                MemberChannel one = node(gateway, 1)) {
            // A slow etcd causes refusals too.
            for (int incarnation = 1;
                    !(isRefused(one, incarnation) && etcd.ctl("alarm", "list").contains("NOSPACE"));
                    incarnation++) {
                assertThat(incarnation).as("registrations of 30 kB").isLessThan(900);
            }
            // After this, heartbeats are acknowledged only if the gateway can still renew its lease.
            gateway.clock().jump(GatewayPair.LEASE.multipliedBy(2));
            long session = stub(one)
                    .getNodes(GetNodesRequest.getDefaultInstance())
                    .getNodes(0)
                    .getIncarnation();
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .untilAsserted(
                            () -> assertThat(beat(one, 1, session).getStatus()).isEqualTo("acknowledged"));
            gateway.awaitLogged("etcd has no space left");
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .contains("rollcall_alarm{matter=\"etcd_space\",namespace=\"gateway\"} 1.0"));

            etcd.compact();
            etcd.ctl("defrag");
            etcd.ctl("alarm", "disarm");
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class).until(() -> {
                registerLarge(one, 5_000);
                return true;
            });
            gateway.awaitLogged("all is well again (before: etcd has no space left");
            await().untilAsserted(
                            () -> assertThat(ConsoleHttp.scrape(gateway)).doesNotContain("matter=\"etcd_space\""));
        }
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

    /** W1: a standby that was away while the history was deleted. */
    @Test
    void aGatewayThatWasCutOffAcrossACompaction_goesOnWithWhatThereIs() throws Exception {
        Semaphore open = new Semaphore(1);
        try (EtcdProcess etcd = start("etcd");
                Relay relay = new Relay(etcd.addresses().get(0).port(), () -> {
                    open.acquire();
                    open.release();
                });
                InProcessGateway first = first(etcd).start();
                InProcessGateway standby = GatewayPair.second(
                                first, dir, "--store", "etcd", "--etcd-endpoints", relay.target())
                        .start();
                MemberChannel one = node(first, 1);
                MemberChannel two = node(first, 2);
                MemberChannel there = node(standby, 1)) {
            register(one, 1, 1);
            await().until(() -> !listed(there).isEmpty()); // Before the first change, a standby knows no branch.
            Replay replay = new Replay();
            Follower watcher = new Follower(there.channel(), replay, Integer.MAX_VALUE);
            await().until(() -> replay.revision() > 0);
            open.acquire();
            relay.hangUp(); // otherwise what it misses would wait in the connection
            long revision = 0;
            for (int incarnation = 2; incarnation < 20; incarnation++) {
                revision = register(two, 2, incarnation).getRevision();
            }
            etcd.compact();
            open.release();
            long last = revision;
            await().until(() -> replay.revision() >= last);
            assertThat(listed(there)).containsExactly(1, 2);
            assertThat(standby.log()).anyMatch(line -> line.contains("away for longer than etcd keeps its history"));
            watcher.cut();
        }
    }

    /** D3: never silent amnesia. */
    @Test
    void anEtcdThatWasPutBack_isRefused_untilItIsAdopted() throws Exception {
        Path files = Files.createDirectory(dir.resolve("etcd"));
        Path copy = dir.resolve("copy");
        EtcdProcess etcd = EtcdProcess.start(files, 1);
        try {
            try (InProcessGateway gateway = first(etcd).start();
                    MemberChannel one = node(gateway, 1)) {
                register(one, 1, 1);
            }
            EtcdProcess.Member member = etcd.members().get(0);
            member.kill();
            run("cp", "-r", files.resolve("m0").toString(), copy.toString());
            member.start();
            etcd.awaitReady();
            try (InProcessGateway gateway = first(etcd).start();
                    MemberChannel one = node(gateway, 1)) {
                for (int incarnation = 2; incarnation < 20; incarnation++) {
                    register(one, 1, incarnation);
                }
            }
            member.kill();
            run("rm", "-r", files.resolve("m0").toString());
            run("mv", copy.toString(), files.resolve("m0").toString());
            member.start();
            etcd.awaitReady();

            assertThatThrownBy(() -> first(etcd).start().close())
                    .hasMessageContaining("etcd holds an older copy of the registry than this gateway has seen");
            assertThat(Script.output("adopt-restore", arguments(first(etcd)))).contains("The registry is ");
            try (InProcessGateway gateway = first(etcd).start();
                    MemberChannel one = node(gateway, 1)) {
                assertThat(listed(one)).containsExactly(1);
                assertThat(beat(one, 1, 19).getStatus())
                        .as("a session that is younger than the copy registers again")
                        .isEqualTo("not_found");
            }
        } finally {
            etcd.close();
        }
    }

    private static void run(String... command) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    /** From one gateway to several, and home again. */
    @Test
    void aRegistry_goesIntoEtcd_andBack() throws Exception {
        Path single = dir.resolve("single");
        try (InProcessGateway gateway = InProcessGateway.start(single, "--store", "sqlite");
                MemberChannel one = node(gateway, 1)) {
            register(one, 1, 11);
        }
        Path copy = dir.resolve("copy.db");
        Script.output("backup", "--data-dir", single.resolve("data"), copy);
        GatewayBuilder onEtcd = GatewayPair.first(dir);
        assertThat(Script.output("import", arguments(onEtcd, copy))).contains("etcd has the registry");
        Script.Result again = Script.run("import", arguments(onEtcd, copy));
        assertThat(again.output()).contains("Nothing was imported: etcd has keys under /");
        assertThat(again.exit()).isEqualTo(1);
        try (InProcessGateway gateway = onEtcd.start();
                MemberChannel one = node(gateway, 1);
                MemberChannel two = node(gateway, 2)) {
            assertThat(register(one, 1, 11).getStatus()).isEqualTo("updated");
            register(two, 2, 21);
        }
        Path back = Files.createDirectories(dir.resolve("home/data")).resolve("registry.db");
        assertThat(Script.output("backup", arguments(onEtcd, back))).contains("1 namespace");
        try (InProcessGateway gateway = InProcessGateway.start(dir.resolve("home"), "--store", "sqlite");
                MemberChannel one = node(gateway, 1)) {
            assertThat(listed(one)).containsExactly(1, 2);
        }
    }

    /** Returns the arguments with which a script reaches the etcd of this gateway. */
    private static Object[] arguments(GatewayBuilder gateway, Path... file) {
        return Stream.concat(Stream.of(file), gateway.arguments().stream()).toArray();
    }
}
