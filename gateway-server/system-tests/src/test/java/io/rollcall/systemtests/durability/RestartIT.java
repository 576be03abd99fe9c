package io.rollcall.systemtests.durability;

import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.ClusterWatch;
import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.client.WatchListener;
import io.rollcall.server.CrashingGateway;
import io.rollcall.server.CrashingGateway.Point;
import io.rollcall.server.watch.Follower;
import io.rollcall.server.watch.Replay;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayClock;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.v1.GetLeaderRequest;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.RegisterNodeResponse;
import io.rollcall.v1.UpdateLeaderRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the cluster's members notice when the gateway is away and comes back. */
class RestartIT {
    @TempDir
    private Path dir;

    /** The second commit is one that the gateway does not survive; what became of it is told by where it crashed. */
    @ParameterizedTest
    @EnumSource(Point.class)
    void b1_b2_d1_aNodeWhoseAnswerTheCrashSwallowed_asksAgain_andIsToldTheSame(Point point) throws Exception {
        Replay seen = new Replay();
        try (GatewayProcess gateway = Crashes.startCrashing(GatewayBuilder.in(dir), point, 2);
                MemberChannel one = node(gateway, 1);
                MemberChannel two = node(gateway, 2)) {
            assertThat(register(one, 1, 11).getIsBootstrap()).isTrue();
            Follower watcher = new Follower(one.channel(), seen, Integer.MAX_VALUE);
            await().until(() -> seen.revision() > 0);
            CompletableFuture<?> reply = CompletableFuture.runAsync(() -> register(two, 2, 22));
            if (point == Point.BEFORE_WRITE) {
                gateway.process().awaitLine(CrashingGateway.BLOCKED);
                // A premature reply would arrive before this one, which uses the same connection.
                assertThat(NodeCalls.listed(two))
                        .as("D2: the blocked change is not visible")
                        .containsExactly(1);
                gateway.process().kill();
            } else {
                assertThat(gateway.process().exitCode()).isEqualTo(CrashingGateway.EXIT_CODE);
            }
            assertThatThrownBy(reply::join, "D1: the registration is not acknowledged")
                    .hasMessageContaining("UNAVAILABLE");
            assertThat(watcher.awaitEnd()).isNotInstanceOf(AssertionError.class);
        }
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                MemberChannel one = node(gateway, 1);
                MemberChannel two = node(gateway, 2)) {
            assertThat(stub(one).getNodes(GetNodesRequest.getDefaultInstance()).getNodesList())
                    .extracting(NodeInfo::getNodeId)
                    .contains(1)
                    .hasSize(point == Point.BEFORE_WRITE ? 1 : 2);
            new Follower(one.channel(), seen, 1).awaitFed().cut();
            assertThat(seen.resyncs()).as("what it had seen is there").isZero();
            assertThat(register(one, 1, 11).getIsBootstrap()).as("the founder").isTrue();
            RegisterNodeResponse again = register(two, 2, 22);
            assertThat(again.getIsBootstrap()).isFalse();
            assertThat(again.getStatus()).isEqualTo(point == Point.BEFORE_WRITE ? "registered" : "updated");
        }
    }

    @Test
    @Tag("quick")
    void b2_l1_t4_w1_aRestart_isHardlyNoticed() throws Exception {
        Replay watcher = new Replay();
        long term;
        GatewayClock clock = new GatewayClock();
        clock.freeze();
        GatewayBuilder builder = GatewayBuilder.in(dir).clock(clock).options("--node-timeout=60s");
        try (InProcessGateway gateway = builder.start();
                MemberChannel one = node(gateway, 1);
                MemberChannel two = node(gateway, 2)) {
            register(one, 1, 11);
            register(two, 2, 22);
            term = stub(one)
                    .updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(1)
                            .setIncarnation(11)
                            .setTerm(7)
                            .build())
                    .getTerm();
            new Follower(one.channel(), watcher, 1).awaitFed().cut();
            gateway.elapse(Duration.ofSeconds(30));
            Crashes.simulate(gateway);
        }
        clock.jump(Duration.ofMinutes(5)); // longer than the node timeout: the gateway is away, and no lease runs
        try (InProcessGateway gateway = builder.start();
                MemberChannel one = node(gateway, 1);
                MemberChannel three = node(gateway, 3)) {
            gateway.elapse(Duration.ofSeconds(55));
            assertThat(stub(one)
                            .heartbeat(HeartbeatRequest.newBuilder()
                                    .setNodeId(1)
                                    .setIncarnation(11)
                                    .build())
                            .getStatus())
                    .as("T4: its full time")
                    .isEqualTo("acknowledged");
            assertThat(stub(one).getLeader(GetLeaderRequest.getDefaultInstance()))
                    .satisfies(leader -> {
                        assertThat(leader.getTerm()).as("L1").isEqualTo(term);
                        assertThat(leader.getLeader().getNodeId()).isEqualTo(1);
                    });
            assertThat(stub(one)
                            .updateLeader(UpdateLeaderRequest.newBuilder()
                                    .setLeaderId(1)
                                    .setIncarnation(11)
                                    .setTerm(6)
                                    .build())
                            .getStatus())
                    .as("L1")
                    .isEqualTo("failed");
            assertThat(register(three, 3, 33).getIsBootstrap()).as("B2").isFalse();
            long revision =
                    stub(one).getStats(GetStatsRequest.getDefaultInstance()).getRevision();
            Follower resumed = new Follower(one.channel(), watcher, Integer.MAX_VALUE);
            await().until(() -> watcher.revision() >= revision);
            resumed.cut();
            assertThat(watcher.resyncs()).as("W1").isZero();
            assertThat(watcher.snapshots()).as("W1").isEqualTo(1);
        }
    }

    private static long incarnationOfNode1(InProcessGateway gateway) throws Exception {
        try (MemberChannel channel = node(gateway, 2)) {
            return stub(channel)
                    .getNodes(
                            GetNodesRequest.newBuilder().setRequestingNodeId(2).build())
                    .getNodes(0)
                    .getIncarnation();
        }
    }

    @Test
    void onShutdown_whatIsInHandIsCommitted_andClientsComeBackByThemselves() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, "--heartbeat-interval=1s")) {
            NodeCredentials credentials = NodeCredentials.fromDirectory(
                    gateway.certs().namespace("alpha").nodeDirectory(1));
            try (GatewayClient client = GatewayClient.builder()
                            .target(gateway.target())
                            .credentials(credentials)
                            .build();
                    NodeSession session = client.register(NodeDescription.of("10.0.0.1", 5000));
                    ClusterWatch watch = client.watch(new WatchListener() {})) {
                session.reportLeader(session.nodeId(), OptionalLong.of(3));
                await().until(() ->
                        watch.view().map(view -> view.leader().term()).orElse(0L) == 3);
                long incarnation = incarnationOfNode1(gateway);
                gateway.shutDown();
                try (InProcessGateway again = GatewayBuilder.in(dir)
                        .port(gateway.port())
                        .options("--heartbeat-interval=1s")
                        .start()) {
                    long revision = watch.view().orElseThrow().at().number();
                    try (MemberChannel two = node(again, 2)) {
                        register(two, 2, 22);
                        await().until(() -> watch.view().orElseThrow().nodes().containsKey(2));
                        assertThat(watch.view().orElseThrow().at().number()).isGreaterThan(revision);
                        assertThat(incarnationOfNode1(again))
                                .as("the same session, not registered anew")
                                .isEqualTo(incarnation);
                    }
                }
            }
        }
    }
}
