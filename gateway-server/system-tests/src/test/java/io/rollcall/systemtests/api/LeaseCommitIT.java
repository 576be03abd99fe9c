package io.rollcall.systemtests.api;

import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.GetNodesRequest;
import io.rollcall.v1.HeartbeatRequest;
import io.rollcall.v1.HeartbeatResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.SessionEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests guarantees T2 and D2: a node's lease expiry takes effect only after the expiry has been committed to the store.
 *
 * <p>If the expiry took effect earlier, a failed commit would cause two problems. First, the node's heartbeats would
 * get {@code not_found}, but the node could not register again while the store is failing. Second, the supposedly
 * expired session would be valid again after a gateway restart.
 */
class LeaseCommitIT {
    private static final String[] SHORT_LEASES = {"--heartbeat-interval", "200ms", "--node-timeout", "5s"};

    @TempDir
    private Path dir;

    private final StoreFaults faults = new StoreFaults();

    private InProcessGateway start() throws IOException {
        InProcessGateway gateway = GatewayBuilder.in(dir)
                .options(SHORT_LEASES)
                .wrapStore(faults::wrap)
                .start();
        gateway.clock().freeze();
        return gateway;
    }

    private static Future<HeartbeatResponse> sendUnaryHeartbeat(MemberChannel channel) {
        return GatewayServiceGrpc.newFutureStub(channel.channel())
                .withDeadlineAfter(JvmSetup.TIMEOUT)
                .heartbeat(HeartbeatRequest.newBuilder()
                        .setNodeId(1)
                        .setIncarnation(11)
                        .build());
    }

    private static List<String> statuses(MemberChannel channel) {
        return GatewayServiceGrpc.newBlockingStub(channel.channel())
                .getNodes(GetNodesRequest.newBuilder()
                        .addAllStatuses(List.of("active", "suspected", "failed"))
                        .build())
                .getNodesList()
                .stream()
                .map(NodeInfo::getStatus)
                .toList();
    }

    /**
     * Advances the clock until the node's lease expires. Then waits until the gateway's commit of that expiry is
     * blocked in the store.
     */
    private void awaitBlockedExpiry(InProcessGateway gateway) {
        gateway.elapse(Duration.ofMillis(4_999));
        faults.hold();
        gateway.clock().jump(Duration.ofMillis(2));
        faults.awaitHeldCommit();
    }

    @Test
    void d2_t2_t4_aHeartbeatDuringAFailingExpiry_waitsAndIsAcknowledged_andTheSessionSurvivesARestart()
            throws Exception {
        try (InProcessGateway gateway = start();
                MemberChannel channel = node(gateway, 1)) {
            register(channel, 1, 11);
            awaitBlockedExpiry(gateway);
            Future<HeartbeatResponse> unaryReply = sendUnaryHeartbeat(channel);
            Future<HeartbeatResponse> streamReply = new HeartbeatStream(channel, 1, 11).reply();
            assertThat(statuses(channel)).as("reads do not wait for the commit").containsExactly("suspected");
            assertThat(unaryReply).isNotDone();
            assertThat(streamReply).isNotDone();
            faults.setFailing(true);
            faults.release();
            assertThat(unaryReply.get().getStatus()).isEqualTo("acknowledged");
            assertThat(streamReply.get().getStatus()).isEqualTo("acknowledged");
            assertThat(heartbeat(channel, 1, 11).getStatus()).isEqualTo("acknowledged");
        } // The store is still failing here, so the gateway cannot commit anything as it shuts down.
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                MemberChannel channel = node(gateway, 1)) {
            assertThat(heartbeat(channel, 1, 11).getStatus()).isEqualTo("acknowledged");
            await().until(() -> statuses(channel).equals(List.of("active")));
        }
    }

    @Test
    void t2_aHeartbeatDuringAnExpiry_getsNotFound_onlyAfterTheCommit() throws Exception {
        try (InProcessGateway gateway = start();
                MemberChannel channel = node(gateway, 1)) {
            register(channel, 1, 11);
            awaitBlockedExpiry(gateway);
            Future<HeartbeatResponse> unaryReply = sendUnaryHeartbeat(channel);
            Future<HeartbeatResponse> streamReply = new HeartbeatStream(channel, 1, 11).reply();
            assertThat(statuses(channel)).containsExactly("suspected");
            assertThat(unaryReply).isNotDone();
            faults.release();
            for (Future<HeartbeatResponse> reply : List.of(unaryReply, streamReply)) {
                assertThat(reply.get().getStatus()).isEqualTo("not_found");
                assertThat(reply.get().getEnded()).isEqualTo(SessionEnd.SESSION_END_EXPIRED);
            }
            assertThat(statuses(channel)).containsExactly("failed");
        }
    }
}
