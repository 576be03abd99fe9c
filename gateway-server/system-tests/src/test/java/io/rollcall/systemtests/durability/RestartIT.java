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
import io.rollcall.client.legacy.DiscoverySession;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.app.CrashingGateway;
import io.rollcall.server.app.CrashingGateway.Point;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.systemtests.harness.DiscoveryNode;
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

/** Tests what nodes and watchers observe when the gateway restarts. */
class RestartIT {
    @TempDir
    private Path dir;

    /**
     * Crashes the gateway while it is committing the second node's registration. Whether that registration survives the
     * crash depends on {@code point}, the stage of the commit at which the crash occurs.
     */
    @ParameterizedTest
    @EnumSource(Point.class)
    @Tag("long")
    void b1_b2_d1_aRegistrationWhoseReplyWasLostInACrash_getsTheSameResultOnRetry(Point point) throws Exception {
        Replay replay = new Replay();
        try (GatewayProcess gateway = Crashes.startCrashing(GatewayBuilder.in(dir), point, 2);
                MemberChannel node1 = node(gateway, 1);
                MemberChannel node2 = node(gateway, 2)) {
            assertThat(register(node1, 1, 11).getIsBootstrap()).isTrue();
            TestWatchClient watcher = new TestWatchClient(node1.channel(), replay, Integer.MAX_VALUE);
            await().until(() -> replay.revision() > 0);
            CompletableFuture<?> reply = CompletableFuture.runAsync(() -> register(node2, 2, 22));
            if (point == Point.BEFORE_WRITE) {
                gateway.process().awaitLine(CrashingGateway.BLOCKED);
                // Node 2's registration is now blocked in its commit, and must not have been acknowledged. Request the
                // node list over the same connection, so that any premature acknowledgment arrives before the list
                // does.
                assertThat(NodeCalls.listed(node2))
                        .as("D2: the blocked change is not visible")
                        .containsExactly(1);
                gateway.process().kill();
            } else {
                assertThat(gateway.process().exitCode()).isEqualTo(CrashingGateway.EXIT_CODE);
            }
            assertThatThrownBy(reply::join, "D1: the registration is not acknowledged")
                    .hasMessageContaining("UNAVAILABLE");
            assertThat(watcher.awaitClose()).isNotInstanceOf(AssertionError.class);
        }
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                MemberChannel node1 = node(gateway, 1);
                MemberChannel node2 = node(gateway, 2)) {
            assertThat(stub(node1)
                            .getNodes(GetNodesRequest.getDefaultInstance())
                            .getNodesList())
                    .extracting(NodeInfo::getNodeId)
                    .contains(1)
                    .hasSize(point == Point.BEFORE_WRITE ? 1 : 2);
            new TestWatchClient(node1.channel(), replay, 1)
                    .awaitInitialMessages()
                    .cancel();
            assertThat(replay.resyncs())
                    .as("every change that the watcher received is durable")
                    .isZero();
            assertThat(register(node1, 1, 11).getIsBootstrap())
                    .as("the bootstrap node keeps its grant")
                    .isTrue();
            RegisterNodeResponse retry = register(node2, 2, 22);
            assertThat(retry.getIsBootstrap()).isFalse();
            assertThat(retry.getStatus()).isEqualTo(point == Point.BEFORE_WRITE ? "registered" : "updated");
        }
    }

    @Test
    void b2_l1_t4_w1_aRestart_preservesBootstrapTermLeasesAndWatches() throws Exception {
        Replay watcher = new Replay();
        long term;
        GatewayClock clock = new GatewayClock();
        clock.freeze();
        GatewayBuilder builder = GatewayBuilder.in(dir).clock(clock).options("--node-timeout=60s");
        try (InProcessGateway gateway = builder.start();
                MemberChannel node1 = node(gateway, 1);
                MemberChannel node2 = node(gateway, 2)) {
            register(node1, 1, 11);
            NodeCalls.join(
                    node2,
                    2,
                    request -> request.setJoining(false).setIncarnation(22).setClientVersion("1.2.3"));
            term = stub(node1)
                    .updateLeader(UpdateLeaderRequest.newBuilder()
                            .setLeaderId(1)
                            .setIncarnation(11)
                            .setTerm(7)
                            .build())
                    .getTerm();
            new TestWatchClient(node1.channel(), watcher, 1)
                    .awaitInitialMessages()
                    .cancel();
            gateway.elapse(Duration.ofSeconds(30));
            Crashes.simulate(gateway);
        }
        clock.jump(Duration.ofMinutes(5)); // downtime longer than the node timeout must not expire any node
        try (InProcessGateway gateway = builder.start();
                MemberChannel node1 = node(gateway, 1);
                MemberChannel node3 = node(gateway, 3)) {
            assertThat(stub(node1)
                            .getNodes(GetNodesRequest.getDefaultInstance())
                            .getNodesList())
                    .extracting(NodeInfo::getClientVersion)
                    .containsExactly("", "1.2.3");
            gateway.elapse(Duration.ofSeconds(55));
            assertThat(stub(node1)
                            .heartbeat(HeartbeatRequest.newBuilder()
                                    .setNodeId(1)
                                    .setIncarnation(11)
                                    .build())
                            .getStatus())
                    .as("T4: the node gets a full timeout after the restart")
                    .isEqualTo("acknowledged");
            assertThat(stub(node1).getLeader(GetLeaderRequest.getDefaultInstance()))
                    .satisfies(leader -> {
                        assertThat(leader.getTerm())
                                .as("L1: the term survives the restart")
                                .isEqualTo(term);
                        assertThat(leader.getLeader().getNodeId()).isEqualTo(1);
                    });
            assertThat(stub(node1)
                            .updateLeader(UpdateLeaderRequest.newBuilder()
                                    .setLeaderId(1)
                                    .setIncarnation(11)
                                    .setTerm(6)
                                    .build())
                            .getStatus())
                    .as("L1: a report with an older term fails")
                    .isEqualTo("failed");
            assertThat(register(node3, 3, 33).getIsBootstrap())
                    .as("B2: no second bootstrap grant is issued")
                    .isFalse();
            long revision =
                    stub(node1).getStats(GetStatsRequest.getDefaultInstance()).getRevision();
            TestWatchClient resumed = new TestWatchClient(node1.channel(), watcher, Integer.MAX_VALUE);
            await().until(() -> watcher.revision() >= revision);
            resumed.cancel();
            assertThat(watcher.resyncs()).as("W1: the watcher needs no resync").isZero();
            assertThat(watcher.snapshots())
                    .as("W1: the watcher receives only its initial snapshot")
                    .isEqualTo(1);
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
    @Tag("e2e")
    void onShutdown_pendingChangesAreCommitted_andClientsReconnectAutomatically() throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir, "--heartbeat-interval=1s")) {
            NodeCredentials credentials = NodeCredentials.fromDirectory(
                    gateway.certs().namespace("alpha").nodeDirectory(1));
            try (GatewayClient client = GatewayClient.builder()
                            .target(gateway.target())
                            .credentials(credentials)
                            .build();
                    DiscoverySession session =
                            new DiscoveryNode(client).joinCluster(NodeDescription.of("10.0.0.1", 5000));
                    ClusterWatch watch = client.watch()) {
                session.reportLeader(session.nodeId(), OptionalLong.of(3));
                await().until(() -> watch.view().map(view -> view.term()).orElse(0L) == 3);
                long incarnation = incarnationOfNode1(gateway);
                gateway.shutDown();
                try (InProcessGateway restarted = GatewayBuilder.in(dir)
                        .port(gateway.port())
                        .options("--heartbeat-interval=1s")
                        .start()) {
                    long revision = watch.view().orElseThrow().revision().number();
                    try (MemberChannel node2 = node(restarted, 2)) {
                        register(node2, 2, 22);
                        await().until(() -> watch.view().orElseThrow().nodes().containsKey(2));
                        assertThat(watch.view().orElseThrow().revision().number())
                                .isGreaterThan(revision);
                        assertThat(incarnationOfNode1(restarted))
                                .as("the session continues without registering again")
                                .isEqualTo(incarnation);
                    }
                }
            }
        }
    }
}
