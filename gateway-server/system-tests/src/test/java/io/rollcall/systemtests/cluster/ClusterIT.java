package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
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
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.ConsoleProbes;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GetNodesRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two gateways without peer ports on a real etcd: one decides, the other follows and takes over. */
class ClusterIT {
    @TempDir
    private Path dir;

    private static ServingStatus health(MemberChannel channel, String service) {
        return HealthGrpc.newBlockingStub(channel.channel())
                .check(HealthCheckRequest.newBuilder().setService(service).build())
                .getStatus();
    }

    @Test
    void aStandby_readsAndFollows_butSaysThatItDoesNotServeNodes() throws Exception {
        try (InProcessGateway first = first(dir).start();
                InProcessGateway standby = second(first, dir).start();
                MemberChannel one = node(first, 1);
                MemberChannel other = node(standby, 1)) {
            long revision = register(one, 1, 11).getRevision();
            GetNodesRequest request = GetNodesRequest.newBuilder()
                    .setKnownRevision(revision)
                    .setKnownRegistryId(stub(one)
                            .getNodes(GetNodesRequest.getDefaultInstance())
                            .getRegistryId())
                    .build();
            // A standby that lags too far behind refuses the call, but its first reply must be current.
            assertThat(await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                            .until(() -> stub(other).getNodes(request), reply -> true)
                            .getRevision())
                    .as("never older than what the caller has seen")
                    .isEqualTo(revision);
            assertThat(listed(other)).containsExactly(1);
            assertThatThrownBy(() -> register(other, 1, 11))
                    .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
                        assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
                        assertThat(LongLivedClient.reason(refused)).contains("STANDBY");
                    });
            for (String service : List.of("rollcall.v1.GatewayService", "GatewayService")) {
                await().until(() -> health(one, service) == ServingStatus.SERVING);
                assertThat(health(other, service)).isEqualTo(ServingStatus.NOT_SERVING);
            }
            assertThat(health(other, "")).isEqualTo(ServingStatus.SERVING);
            assertThat(new ConsoleProbes(standby).ready()).isEqualTo("200 ok");
        }
    }

    @Test
    void oneSignIn_opensTheConsoleOfEveryGateway() throws Exception {
        try (InProcessGateway first = first(dir).start();
                InProcessGateway standby = second(first, dir).start()) {
            ConsoleHttp here = new ConsoleHttp(first);
            assertThat(here.signIn("admin", first.consolePassword())).isEqualTo(303);
            ConsoleHttp there = new ConsoleHttp(standby);
            there.setCookie(here.cookie());
            await().untilAsserted(() -> assertThat(there.page("/account")).contains("admin"));
            await().untilAsserted(() -> assertThat(there.page("/api/v1/gateways"))
                    .contains(first.target(), standby.target(), "\"decides_for\":2", "\"decides_for\":0"));

            Map<String, String> quota = Map.of("value", "2", "because", "a test");
            assertThat(here.submit("/namespaces/alpha/quotas/quota-nodes/change", quota)
                            .statusCode())
                    .isEqualTo(303);
            await().untilAsserted(() -> assertThat(there.page("/api/v1/namespaces/alpha/quotas"))
                    .contains("\"value\":2,\"configured\":10000"));
        }
    }

    @Test
    void i2_aBlockedCertificate_isRefusedByEveryGateway() throws Exception {
        assertBlockedEverywhereWithin(JvmSetup.TIMEOUT);
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void i2_aBlockedCertificate_isRefusedByEveryGateway_withinFiveSeconds() throws Exception {
        assertBlockedEverywhereWithin(Duration.ofSeconds(5));
    }

    /** Blocked at one console, shut out by all. */
    private void assertBlockedEverywhereWithin(Duration limit) throws Exception {
        try (InProcessGateway first = first(dir).start();
                InProcessGateway standby = second(first, dir).start();
                MemberChannel open = node(standby, 1);
                MemberChannel sibling = node(standby, 2)) {
            assertThat(listed(open)).isEmpty();
            ConsoleHttp admin = new ConsoleHttp(first);
            assertThat(admin.signIn("admin", first.consolePassword())).isEqualTo(303);
            String serial = first.certs()
                    .namespace("alpha")
                    .node(1)
                    .credential()
                    .certificate()
                    .getSerialNumber()
                    .toString(16);
            Map<String, String> certificate = Map.of("member", "alpha/node/1", "serial", serial, "because", "a test");
            assertThat(admin.submit("/certificates/block", certificate).statusCode())
                    .isEqualTo(303);
            await().atMost(limit).until(() -> isRefused(open));
            assertThat(listed(sibling)).isEmpty();
        }
    }

    private static boolean isRefused(MemberChannel channel) {
        try {
            listed(channel);
            return false;
        } catch (StatusRuntimeException e) {
            return true;
        }
    }

    /** A frozen gateway stops renewing its lease. If the lease also expires earlier, the outcome is the same. */
    @Test
    void t1_whenTheLeaseOfTheOwnerExpires_theStandbyTakesOver_andNoSessionIsLost() throws Exception {
        try (InProcessGateway first = first(dir, "--cluster-lease=2s").start();
                MemberChannel atFirst = node(first, 1)) {
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .untilAsserted(() -> register(atFirst, 1, 11));
            try (InProcessGateway standby = second(first, dir).start();
                    MemberChannel atStandby = node(standby, 1)) {
                first.clock().freeze();

                await().until(() -> standby.ownedSlots() == RunningGateway.SLOTS);
                await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                        .untilAsserted(() ->
                                assertThat(beat(atStandby, 1, 11).getStatus()).isEqualTo("acknowledged"));
                assertThatThrownBy(() -> register(atFirst, 1, 12)).hasMessageContaining("UNAVAILABLE");
            }
        }
    }

    /** With 1,000 sessions, on an etcd of three members. */
    @Test
    @Tag("long")
    @Tag("alone")
    void t1_whenTheGatewayThatDecidesIsKilled_noSessionIsLost_andTheStandbyTakesOver() throws Exception {
        int sessions = 1_000;
        Duration lease = Duration.ofSeconds(3);
        // For how long the leases of nodes run on after a takeover: that and a heartbeat interval, and a little.
        Duration credit = Duration.ofSeconds(9);
        List<MemberNode> members = new ArrayList<>();
        try (EtcdProcess etcd = EtcdProcess.start(dir, 3)) {
            String[] options = {
                "--store",
                "etcd",
                "--etcd-endpoints=" + etcd.endpoints(),
                "--cluster-lease=" + lease.toSeconds() + "s",
                "--heartbeat-interval=5s",
                "--node-timeout=60s"
            };
            try (GatewayProcess first = first(dir, options)
                            .nodes(List.of(NodeRange.of("alpha", 1, sessions)))
                            .startProcess();
                    InProcessGateway standby = second(first, dir, options).start();
                    MemberChannel any = node(standby, 1)) {
                List<String> targets = List.of(first.target(), standby.target());
                for (int id = 1; id <= sessions; id++) {
                    members.add(new MemberNode(
                            targets, first.certs().namespace("alpha").nodeDirectory(id)));
                }
                Instant killed = Instant.now();
                first.process().kill();
                await().until(() -> health(any, "rollcall.v1.GatewayService") == ServingStatus.SERVING);
                Duration takeover = Duration.between(killed, standby.awaitTakeover(killed));
                System.out.printf(
                        "ClusterIT: with %d sessions the standby took over after %d ms (lease %d ms)%n",
                        sessions, takeover.toMillis(), lease.toMillis());
                MemberNode.awaitHeartbeats(members, standby, credit);
            } finally {
                members.forEach(MemberNode::close);
            }
        }
    }

    /** Without waiting for its own lease, since it knows that the process before has ended. */
    @Test
    @Tag("long")
    void aGatewayThatIsStartedAgain_decidesAtOnce() throws Exception {
        try (GatewayProcess gateway = first(dir).startProcess();
                MemberChannel one = node(gateway, 1)) {
            register(one, 1, 11);
            gateway.process().kill();
        }
        try (InProcessGateway again = first(dir).start(); // The lease is longer than a start waits.
                MemberChannel one = node(again, 1)) {
            assertThat(register(one, 1, 11).getStatus()).isEqualTo("updated");
        }
    }
}
