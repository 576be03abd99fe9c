package io.rollcall.systemtests.durability;

import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.rollcall.client.SessionState;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.SmallDisk;
import io.rollcall.v1.GetNodesRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fills a real gateway's disk and later frees it. Verifies that changes fail with a clear error (D3), and that no node
 * expires because of the outage (T4).
 */
@Timeout(300)
@Tag("e2e")
class FullDiskIT {
    private static final int TIMEOUT_SECONDS = 60;

    @TempDir
    private Path dir;

    @Test
    void d1_d2_d3_t4_aFullDisk_refusesChanges_andLosesNoSessionsOrData() throws Exception {
        Replay liveReplay = new Replay();
        long acknowledged;
        try (SmallDisk disk = new SmallDisk(dir.resolve("data"), "12m")) {
            try (InProcessGateway gateway = GatewayBuilder.in(dir)
                            .options(GatewayBuilder.NO_RATE_LIMITS)
                            .options("--heartbeat-interval=1s", "--node-timeout=" + TIMEOUT_SECONDS + "s")
                            .start();
                    MemberChannel node1 = node(gateway, 1);
                    MemberChannel node2 = node(gateway, 2);
                    MemberChannel node4 = node(gateway, 4);
                    MemberNode node3 = new MemberNode(
                            List.of(gateway.target()),
                            gateway.certs().namespace("alpha").nodeDirectory(3))) {
                gateway.clock().freeze();
                register(node1, 1, 11);
                TestWatchClient watcher = new TestWatchClient(node1.channel(), liveReplay, Integer.MAX_VALUE);
                acknowledged = register(node2, 2, 22).getRevision();
                assertThat(heartbeat(node2, 2, 22).getStatus()).isEqualTo("acknowledged");
                disk.fill();
                awaitDiskFullRefusal(node4);

                for (int seconds = 0; seconds < 2 * TIMEOUT_SECONDS; seconds += 10) {
                    gateway.elapse(Duration.ofSeconds(10));
                    assertThat(heartbeat(node1, 1, 11).getStatus()).isEqualTo("acknowledged");
                    assertThat(listed(node1))
                            .as("node 2 sends no heartbeats, but must not expire while it could not register again")
                            .contains(1, 2, 3);
                }
                awaitHeartbeatOfNode3(gateway, node1);
                await().until(() -> node3.session().state() == SessionState.REGISTERED);
                assertThat(node3.registrations()).hasSize(1);

                disk.free();
                await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                        .until(() -> register(node4, 4, 44).getRevision() > acknowledged);
                gateway.elapse(Duration.ofSeconds(1));
                assertThat(heartbeat(node2, 2, 22).getStatus())
                        .as("T4: the outage does not count against a lease")
                        .isEqualTo("acknowledged");
                assertThat(heartbeat(node1, 1, 11).getStatus()).isEqualTo("acknowledged");
                await().until(() -> liveReplay.view().getFirst().equals(revision(node1)));
                watcher.cancel();
                Crashes.simulate(gateway);
            }
            try (InProcessGateway gateway = InProcessGateway.start(dir);
                    MemberChannel node1 = node(gateway, 1)) {
                assertThat(listed(node1)).contains(1, 3, 4);
                Replay freshReplay = new Replay();
                new TestWatchClient(node1.channel(), freshReplay, 1)
                        .awaitInitialMessages()
                        .cancel();
                new TestWatchClient(node1.channel(), liveReplay, 1)
                        .awaitInitialMessages()
                        .cancel();
                assertThat(liveReplay.resyncs())
                        .as("D2: every change that the watcher received is durable")
                        .isZero();
                assertThat(liveReplay.view()).isEqualTo(freshReplay.view());
            }
        }
    }

    private static void awaitHeartbeatOfNode3(InProcessGateway gateway, MemberChannel observer) {
        long since = gateway.clock().instant().getEpochSecond();
        await("a heartbeat from the Java client").until(() -> {
            gateway.elapse(Duration.ofSeconds(1)); // Expire any cached node list.
            return stub(observer).getNodes(GetNodesRequest.getDefaultInstance()).getNodesList().stream()
                    .anyMatch(node -> node.getNodeId() == 3 && node.getLastSeen() >= since);
        });
    }

    /**
     * Registers repeatedly until the gateway refuses a call. Although the disk is full, the first few calls may
     * succeed, because their data may fit in blocks that are already allocated.
     */
    private static void awaitDiskFullRefusal(MemberChannel node4) {
        await().untilAsserted(() -> {
            long before = System.nanoTime();
            assertThatThrownBy(() -> register(node4, 4, before))
                    .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
                        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
                        assertThat(StatusProto.fromThrowable(refused).getDetailsList())
                                .anySatisfy(detail -> assertThat(
                                                detail.unpack(ErrorInfo.class).getReason())
                                        .isIn("STORE_UNAVAILABLE", "AUDIT_UNAVAILABLE"));
                    });
        });
    }

    private static long revision(MemberChannel channel) {
        return stub(channel).getNodes(GetNodesRequest.getDefaultInstance()).getRevision();
    }
}
