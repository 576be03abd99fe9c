package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.cluster.GatewayPair.startFrozen;
import static io.rollcall.systemtests.harness.NodeCalls.beat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.server.watch.Follower;
import io.rollcall.server.watch.Replay;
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

/** Checks B1, W1 and T2 on etcd in the default run. {@code --all} also repeats the tests tagged etcd there. */
class GuaranteesOnEtcdIT {
    private static final String PEERS = "--peer-port=0";
    private static final int NODES = 5;

    @TempDir
    private Path dir;

    @Test
    void b1_ofNodesThatRegisterConcurrentlyAtTwoGateways_exactlyOneBootstraps() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (InProcessGateway owner = startFrozen(first(dir, PEERS));
                InProcessGateway other = startFrozen(second(owner, dir, PEERS))) {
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

    /** The replay fails on a gap or a duplicate. */
    @Test
    void w1_aWatch_resumesAtAnotherGateway_withoutGapsOrDuplicates() throws Exception {
        try (InProcessGateway owner = startFrozen(first(dir));
                InProcessGateway standby = startFrozen(second(owner, dir));
                MemberChannel atOwner = node(owner, 1);
                MemberChannel atStandby = node(standby, 1)) {
            Replay replay = new Replay();
            new Follower(atOwner.channel(), replay, 1).awaitFed().cut();
            long incarnation = 0;
            for (MemberChannel channel : List.of(atStandby, atOwner, atStandby)) {
                // The watcher misses this change, and receives the next one live.
                long missed = register(atOwner, 1, ++incarnation).getRevision();
                await().until(() -> revision(channel) >= missed);
                Follower watcher = new Follower(channel.channel(), replay, Integer.MAX_VALUE);
                long revision = register(atOwner, 1, ++incarnation).getRevision();
                await().until(() -> replay.revision() >= revision);
                watcher.cut();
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
    void t1_t2_aSilentNode_expiresWithinOneSweepOfItsTimeout_andStaysExpired() throws Exception {
        try (InProcessGateway gateway = startFrozen(first(dir, "--node-timeout=60s"));
                MemberChannel node = node(gateway, 1)) {
            // A new owner extends leases by the time in which a former owner could still acknowledge heartbeats.
            gateway.elapse(GatewayPair.LEASE.multipliedBy(2));
            await("the gateway to renew its own lease")
                    .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .untilAsserted(() -> register(node, 1, 11));

            gateway.elapse(Duration.ofSeconds(59));
            assertThat(listed(node)).containsExactly(1);
            gateway.elapse(Duration.ofSeconds(2));
            assertThat(listed(node)).isEmpty();

            assertThat(beat(node, 1, 11).getEnded()).isEqualTo(SessionEnd.EXPIRED);
            assertThatThrownBy(() -> register(node, 1, 11)).hasMessageContaining("expired");
        }
    }
}
