package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.cluster.Metrics.FAILOVERS;
import static io.rollcall.systemtests.cluster.Metrics.HANDOVERS;
import static io.rollcall.systemtests.cluster.Metrics.OWNED_SLOTS;
import static io.rollcall.systemtests.cluster.Metrics.awaitValue;
import static io.rollcall.systemtests.cluster.Metrics.forwarded;
import static io.rollcall.systemtests.cluster.Metrics.value;
import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.RunningGateway.SLOTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each metric of a gateway cluster changes when, and only when, the event that it measures occurs. */
@Tag("long")
class ClusterMetricsIT {
    private static final String COMMITS = "rollcall_commit_duration_seconds_count";
    private static final String REACHABLE = "rollcall_cluster_peers{status=\"reachable\"}";
    private static final String UNREACHABLE = "rollcall_cluster_peers{status=\"unreachable\"}";
    private static final String LAG = "rollcall_cluster_replica_lag_seconds";
    private static final String BEHIND = "rollcall_cluster_replica_behind";

    @TempDir
    private Path dir;

    private final Semaphore relayPermit = new Semaphore(1);
    private final String[] store = {
        "--store", "etcd", "--etcd-prefix=/" + UUID.randomUUID() + "/", "--etcd-compact=off", "--etcd-endpoints"
    };

    @Test
    void forwardedCalls_commits_peers_andHandovers_areCountedAtTheRightGateway() throws Exception {
        try (GatewayProcess owner = first(dir).startProcess();
                InProcessGateway standby = second(owner, dir).start();
                MemberChannel direct = node(owner, 1);
                MemberChannel indirect = node(standby, 2)) {
            awaitValue(owner, OWNED_SLOTS, SLOTS);
            awaitValue(standby, REACHABLE, 1);
            assertThat(value(standby, OWNED_SLOTS)).isZero();
            assertThat(value(owner, FAILOVERS) + value(owner, HANDOVERS))
                    .as("the first claims")
                    .isZero();

            register(direct, 1, 11);
            heartbeat(direct, 1, 11);
            register(indirect, 2, 22);
            heartbeat(indirect, 2, 22);
            heartbeat(indirect, 2, 22);
            ConsoleHttp console = new ConsoleHttp(standby);
            console.signIn("admin", owner.consolePassword());
            assertThat(console.submit("/namespaces/alpha/evict-nodes?node=1", Map.of("reason", "a test"))
                            .statusCode())
                    .isEqualTo(303);
            assertThat(value(standby, forwarded("write"))).isOne();
            assertThat(value(standby, forwarded("heartbeat"))).isEqualTo(2);
            assertThat(value(standby, forwarded("console_action"))).isOne();
            assertThat(value(owner, forwarded("write")) + value(owner, forwarded("heartbeat")))
                    .isZero();
            assertThat(value(owner, COMMITS)).isEqualTo(3);
            assertThat(value(standby, COMMITS)).isZero();

            owner.process().pause();
            try {
                awaitValue(standby, UNREACHABLE, 1);
                assertThat(value(standby, REACHABLE)).isZero();
            } finally {
                owner.process().resume();
            }
            awaitValue(standby, REACHABLE, 1);

            owner.shutDown();
            awaitValue(standby, OWNED_SLOTS, SLOTS);
            assertThat(value(standby, HANDOVERS)).isEqualTo(SLOTS);
            assertThat(value(standby, FAILOVERS)).isZero();
            awaitValue(standby, REACHABLE, 0);
            awaitValue(standby, UNREACHABLE, 0);
        }
    }

    @Test
    void anOwnerThatIsCutOffFromEtcd_stopsCountingTheSlotsThatItHasLost() throws Exception {
        try (Relay relay = relayToEtcd();
                InProcessGateway owner =
                        first(dir).options(store).options(relay.target()).start();
                InProcessGateway standby = second(owner, dir)
                        .options(store)
                        .options(SharedEtcd.get().endpoints())
                        .start()) {
            awaitValue(owner, OWNED_SLOTS, SLOTS);
            relayPermit.acquire();
            try {
                awaitValue(standby, OWNED_SLOTS, SLOTS);
                assertThat(value(standby, FAILOVERS)).isEqualTo(SLOTS);
                awaitValue(owner, OWNED_SLOTS, 0);
            } finally {
                relayPermit.release();
            }
        }
    }

    @Test
    void aHungConnectionToEtcd_raisesTheLagAndTheEtcdLatency() throws Exception {
        try (Relay relay = relayToEtcd();
                InProcessGateway owner = first(dir)
                        .options(store)
                        .options(SharedEtcd.get().endpoints())
                        .start();
                InProcessGateway standby = second(owner, dir)
                        .options(store)
                        .options(relay.target())
                        .start();
                MemberChannel node = node(owner, 1)) {
            awaitValue(standby, REACHABLE, 1);
            awaitValue(standby, LAG, 0);
            double slowBefore = Math.max(0, slowEtcdReads(standby));

            relayPermit.acquire();
            try {
                await().until(() -> value(standby, LAG) > 3);
                await().until(() -> slowEtcdReads(standby) > slowBefore);
                assertThat(value(standby, BEHIND)).isZero();
                register(node, 1, 11);
                awaitValue(standby, BEHIND, 1);
                assertThat(value(owner, "rollcall_commit_duration_seconds_sum")).isPositive();
                awaitValue(owner, LAG, 0);
            } finally {
                relayPermit.release();
            }
            awaitValue(standby, LAG, 0);
            assertThat(value(standby, BEHIND)).isZero();
        }
    }

    /** Returns a relay that hangs while the test holds {@link #relayPermit}. */
    private Relay relayToEtcd() throws Exception {
        return new Relay(SharedEtcd.get().addresses().getFirst().port(), () -> {
            relayPermit.acquire();
            relayPermit.release();
        });
    }

    /** Returns the number of reads from etcd that took more than half a second. */
    private static double slowEtcdReads(RunningGateway gateway) throws Exception {
        // Read the total first, so that a fast read between the two scrapes cannot count as a slow one.
        return value(gateway, "rollcall_etcd_request_duration_seconds_count{method=\"Range\"}")
                - value(gateway, "rollcall_etcd_request_duration_seconds_bucket{method=\"Range\",le=\"0.5\"}");
    }
}
