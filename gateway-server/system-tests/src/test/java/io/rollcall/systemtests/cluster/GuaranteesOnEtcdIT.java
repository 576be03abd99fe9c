package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.cluster.GatewayPair.startFrozen;
import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.server.api.watch.TestWatchClient;
import io.rollcall.server.registry.watch.Replay;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.v1.GetStatsRequest;
import io.rollcall.v1.SessionEnd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the bootstrap (B1), watch (W1) and expiry (T2) guarantees with etcd as the store. These tests always use etcd
 * and are part of the default run. Other classes have tests with the tag "etcd", but those tests use etcd only under
 * {@code scripts/test --all}.
 */
class GuaranteesOnEtcdIT {
    private static final int NODES = 5;

    @TempDir
    private Path dir;

    @Test
    void b1_ofNodesThatRegisterConcurrentlyAtTwoGateways_exactlyOneBootstraps() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (InProcessGateway owner = startFrozen(first(dir));
                InProcessGateway other = startFrozen(second(owner, dir))) {
            CyclicBarrier connected = new CyclicBarrier(NODES);
            List<Callable<Boolean>> nodes = new ArrayList<>();
            for (int i = 1; i <= NODES; i++) {
                int id = i;
                nodes.add(() -> {
                    try (MemberChannel node = node(id % 2 == 0 ? owner : other, id)) {
                        try {
                            node.connected();
                        } finally {
                            connected.await();
                        }
                        boolean isBootstrap = register(node, id, id).getIsBootstrap();
                        assertThat(register(node, id, id).getIsBootstrap())
                                .as("the reply to a retry")
                                .isEqualTo(isBootstrap);
                        return isBootstrap;
                    }
                });
            }
            List<Boolean> grants = new ArrayList<>();
            for (Future<Boolean> grant : threads.invokeAll(nodes)) {
                grants.add(grant.get());
            }
            assertThat(grants).containsOnlyOnce(true);
        } finally {
            threads.shutdownNow();
        }
    }

    /**
     * The {@code Replay} helper checks every change that the watcher receives, and fails the test if a change is
     * missing or duplicated. This test therefore needs no such assertions of its own.
     */
    @Test
    void w1_aWatch_resumesAtAnotherGateway_withoutGapsOrDuplicates() throws Exception {
        try (InProcessGateway owner = startFrozen(first(dir));
                InProcessGateway standby = startFrozen(second(owner, dir));
                MemberChannel atOwner = node(owner, 1);
                MemberChannel atStandby = node(standby, 1)) {
            Replay replay = new Replay();
            new TestWatchClient(atOwner.channel(), replay, 1)
                    .awaitInitialMessages()
                    .cancel();
            long incarnation = 0;
            for (MemberChannel channel : List.of(atStandby, atOwner, atStandby)) {
                // Make one change while the watcher is disconnected, and another after it has resumed. The watcher must
                // receive both changes.
                long missed = register(atOwner, 1, ++incarnation).getRevision();
                await().until(() -> revision(channel) >= missed);
                TestWatchClient watcher = new TestWatchClient(channel.channel(), replay, Integer.MAX_VALUE);
                long revision = register(atOwner, 1, ++incarnation).getRevision();
                await().until(() -> replay.revision() >= revision);
                watcher.cancel();
            }
            assertThat(replay.snapshots()).isEqualTo(1);
            assertThat(replay.resyncs()).isZero();
            assertThat(replay.applied()).hasSize((int) replay.revision());
        }
    }

    private static long revision(MemberChannel channel) {
        return stub(channel).getStats(GetStatsRequest.getDefaultInstance()).getRevision();
    }

    @Test
    void t1_t2_aNodeWithoutHeartbeats_expiresWithinOneSweepOfItsTimeout_andStaysExpired() throws Exception {
        try (InProcessGateway gateway = startFrozen(first(dir, "--node-timeout=60s"));
                MemberChannel node = node(gateway, 1)) {
            // A gateway that has just become a namespace's owner temporarily extends the node leases, in case the
            // former owner is still acknowledging heartbeats. Advance the clock past that period, so that the node
            // expires after exactly the configured timeout.
            gateway.elapse(GatewayPair.LEASE.multipliedBy(2));
            await("the gateway to renew its own lease")
                    .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .untilAsserted(() -> register(node, 1, 11));

            gateway.elapse(Duration.ofSeconds(59));
            assertThat(listed(node)).containsExactly(1);
            gateway.elapse(Duration.ofSeconds(2));
            assertThat(listed(node)).isEmpty();

            assertThat(heartbeat(node, 1, 11).getEnded()).isEqualTo(SessionEnd.SESSION_END_EXPIRED);
            assertThatThrownBy(() -> register(node, 1, 11)).hasMessageContaining("expired");
        }
    }
}
