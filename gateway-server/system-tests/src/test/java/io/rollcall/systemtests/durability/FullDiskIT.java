package io.rollcall.systemtests.durability;

import static io.rollcall.systemtests.harness.NodeCalls.beat;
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
import io.rollcall.server.watch.Follower;
import io.rollcall.server.watch.Replay;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.SmallDisk;
import io.rollcall.v1.GetNodesRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** D3, T4: a disk that fills up and has room again, under the real gateway. */
@Timeout(300)
class FullDiskIT {
    private static final int TIMEOUT_SECONDS = 60;

    @TempDir
    private Path dir;

    @Test
    void d1_d2_d3_t4_aFullDisk_refusesChanges_andCostsNobodyAnything() throws Exception {
        Replay seen = new Replay();
        long acknowledged;
        try (SmallDisk disk = new SmallDisk(dir.resolve("data"), "12m")) {
            try (InProcessGateway gateway = GatewayBuilder.in(dir)
                            .options(GatewayBuilder.NO_RATE_LIMITS)
                            .options("--heartbeat-interval=1s", "--node-timeout=" + TIMEOUT_SECONDS + "s")
                            .start();
                    MemberChannel one = node(gateway, 1);
                    MemberChannel two = node(gateway, 2);
                    MemberChannel four = node(gateway, 4);
                    MemberNode three = new MemberNode(
                            List.of(gateway.target()),
                            gateway.certs().namespace("alpha").nodeDirectory(3))) {
                gateway.clock().freeze();
                register(one, 1, 11);
                Follower watcher = new Follower(one.channel(), seen, Integer.MAX_VALUE);
                acknowledged = register(two, 2, 22).getRevision();
                assertThat(beat(two, 2, 22).getStatus()).isEqualTo("acknowledged");
                disk.fill();
                refusedForWantOfRoom(four);

                for (int seconds = 0; seconds < 2 * TIMEOUT_SECONDS; seconds += 10) {
                    gateway.elapse(Duration.ofSeconds(10));
                    assertThat(beat(one, 1, 11).getStatus()).isEqualTo("acknowledged");
                    assertThat(listed(one))
                            .as("node 2 is silent, but cannot register anew")
                            .contains(1, 2, 3);
                }
                awaitHeartbeatOfNode3(gateway, one);
                await().until(() -> three.session().state() == SessionState.REGISTERED);
                assertThat(three.registrations()).hasSize(1);

                disk.free();
                await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                        .until(() -> register(four, 4, 44).getRevision() > acknowledged);
                gateway.elapse(Duration.ofSeconds(1));
                assertThat(beat(two, 2, 22).getStatus())
                        .as("T4: the outage counts against nobody")
                        .isEqualTo("acknowledged");
                assertThat(beat(one, 1, 11).getStatus()).isEqualTo("acknowledged");
                await().until(() -> seen.view().get(0).equals(revision(one)));
                watcher.cut();
                Crashes.simulate(gateway);
            }
            try (InProcessGateway gateway = InProcessGateway.start(dir);
                    MemberChannel one = node(gateway, 1)) {
                assertThat(listed(one)).contains(1, 3, 4);
                Replay heard = new Replay();
                new Follower(one.channel(), heard, 1).awaitFed().cut();
                new Follower(one.channel(), seen, 1).awaitFed().cut();
                assertThat(seen.resyncs()).as("D2: what was seen is there").isZero();
                assertThat(seen.view()).isEqualTo(heard.view());
            }
        }
    }

    private static void awaitHeartbeatOfNode3(InProcessGateway gateway, MemberChannel witness) {
        long since = gateway.clock().instant().getEpochSecond();
        await("a heartbeat of the Java client").until(() -> {
            gateway.elapse(Duration.ofSeconds(1)); // A cached list must not hide the heartbeat.
            return stub(witness).getNodes(GetNodesRequest.getDefaultInstance()).getNodesList().stream()
                    .anyMatch(node -> node.getNodeId() == 3 && node.getLastSeen() >= since);
        });
    }

    /** The log may have room for a change or two. */
    private static void refusedForWantOfRoom(MemberChannel four) {
        await().untilAsserted(() -> {
            long before = System.nanoTime();
            assertThatThrownBy(() -> register(four, 4, before))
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
