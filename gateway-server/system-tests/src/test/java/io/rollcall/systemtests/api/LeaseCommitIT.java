package io.rollcall.systemtests.api;

import static io.rollcall.systemtests.harness.NodeCalls.beat;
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
 * T2, D2: a lease ends with the commit of its expiry. It once ended when that was decided: with a commit that failed,
 * the node was told {@code not_found}, could not register, and was acknowledged again after a restart.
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

    private static Future<HeartbeatResponse> unary(MemberChannel channel) {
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

    /** Lets the node's lease run out, and waits until the store holds the commit of its expiry. */
    private void awaitExpirysCommit(InProcessGateway gateway) {
        gateway.elapse(Duration.ofMillis(4_999));
        faults.hold();
        gateway.clock().jump(Duration.ofMillis(2));
        faults.awaitHeldCommit();
    }

    @Test
    void d2_t2_t4_aBeatDuringAnExpiryThatFails_waits_isAcknowledged_andIsSoAfterARestart() throws Exception {
        try (InProcessGateway gateway = start();
                MemberChannel one = node(gateway, 1)) {
            register(one, 1, 11);
            awaitExpirysCommit(gateway);
            Future<HeartbeatResponse> byCall = unary(one);
            Future<HeartbeatResponse> byStream = new HeartbeatStream(one, 1, 11).reply();
            assertThat(statuses(one)).as("reads do not wait").containsExactly("suspected");
            assertThat(byCall).isNotDone();
            assertThat(byStream).isNotDone();
            faults.setFailing(true);
            faults.release();
            assertThat(byCall.get().getStatus()).isEqualTo("acknowledged");
            assertThat(byStream.get().getStatus()).isEqualTo("acknowledged");
            assertThat(beat(one, 1, 11).getStatus()).isEqualTo("acknowledged");
        } // The store still fails, so the shutdown cannot commit anything.
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                MemberChannel one = node(gateway, 1)) {
            assertThat(beat(one, 1, 11).getStatus()).isEqualTo("acknowledged");
            await().until(() -> statuses(one).equals(List.of("active")));
        }
    }

    @Test
    void t2_aBeatDuringAnExpiryThatIsCommitted_isToldSo_andNotBefore() throws Exception {
        try (InProcessGateway gateway = start();
                MemberChannel one = node(gateway, 1)) {
            register(one, 1, 11);
            awaitExpirysCommit(gateway);
            Future<HeartbeatResponse> byCall = unary(one);
            Future<HeartbeatResponse> byStream = new HeartbeatStream(one, 1, 11).reply();
            assertThat(statuses(one)).containsExactly("suspected");
            assertThat(byCall).isNotDone();
            faults.release();
            for (Future<HeartbeatResponse> reply : List.of(byCall, byStream)) {
                assertThat(reply.get().getStatus()).isEqualTo("not_found");
                assertThat(reply.get().getEnded()).isEqualTo(SessionEnd.EXPIRED);
            }
            assertThat(statuses(one)).containsExactly("failed");
        }
    }
}
