package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.server.app.command.CommandResult;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.GatewayProcess;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.MemberNode;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.v1.GetNodesRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests two gateways on a real etcd. The first one owns all namespaces, and the other is a standby. */
class ClusterIT {
    private static final String PASSWORD_FILE = "console-admin-password";

    @TempDir
    private Path dir;

    private static ServingStatus health(MemberChannel channel, String service) {
        return HealthGrpc.newBlockingStub(channel.channel())
                .check(HealthCheckRequest.newBuilder().setService(service).build())
                .getStatus();
    }

    @Test
    void aStandby_servesReads_forwardsWrites_andReportsServing() throws Exception {
        try (InProcessGateway first = first(dir).start();
                InProcessGateway standby = GatewayPair.startFrozen(second(first, dir));
                MemberChannel channel = node(first, 1);
                MemberChannel standbyChannel = node(standby, 1)) {
            long revision = register(channel, 1, 11).getRevision();
            GetNodesRequest request = GetNodesRequest.newBuilder()
                    .setKnownRevision(revision)
                    .setKnownRegistryId(stub(channel)
                            .getNodes(GetNodesRequest.getDefaultInstance())
                            .getRegistryId())
                    .build();
            // The standby refuses the call until it has caught up with the requested revision, so retry. The first
            // successful reply must already include the registration.
            assertThat(await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                            .until(() -> stub(standbyChannel).getNodes(request), _ -> true)
                            .getRevision())
                    .as("the reply is not older than the caller's known revision")
                    .isEqualTo(revision);
            assertThat(listed(standbyChannel)).containsExactly(1);
            assertThat(register(standbyChannel, 1, 11).getStatus()).isEqualTo("updated");
            assertThat(standby.ownedSlots()).isZero();
            for (String service : List.of("rollcall.v1.GatewayService", "GatewayService")) {
                await().until(() -> health(channel, service) == ServingStatus.SERVING);
                await().until(() -> health(standbyChannel, service) == ServingStatus.SERVING);
            }
            assertThat(health(standbyChannel, "")).isEqualTo(ServingStatus.SERVING);
            standby.awaitReadiness(200);
        }
    }

    @Test
    @Tag("e2e")
    void gatewaysThatStartTogether_writeOnePasswordFile_whichAChangeAtEitherGatewayDeletes() throws Exception {
        GatewayBuilder a = first(dir);
        a.arguments(); // Issues the certificates that both gateways use.
        GatewayBuilder b = GatewayBuilder.in(dir.resolve("b"))
                .onEtcd()
                .certs(DevCerts.in(dir.resolve("a/certs")))
                .options(GatewayPair.LONG_LEASE);
        FutureTask<InProcessGateway> starting = new FutureTask<>(b::start);
        new Thread(starting, "second-gateway-start").start();
        try (InProcessGateway one = a.start();
                InProcessGateway other = starting.get()) {
            boolean hasOneWon = Files.exists(one.dataDir().resolve(PASSWORD_FILE));
            InProcessGateway winner = hasOneWon ? one : other;
            InProcessGateway loser = hasOneWon ? other : one;
            Path file = winner.dataDir().resolve(PASSWORD_FILE);
            assertThat(loser.dataDir().resolve(PASSWORD_FILE)).doesNotExist();
            loser.awaitLogged("password of console user admin was written to " + file + " on ");

            assertThat(new ConsoleHttp(loser).signIn("admin", winner.consolePassword()))
                    .isEqualTo(303);
            await().untilAsserted(() -> assertThat(file).doesNotExist());

            CommandResult reset = CommandResult.run("reset-admin-password", "--data-dir", loser.dataDir());
            await("a reset at one gateway to apply at the other")
                    .until(() ->
                            new ConsoleHttp(winner).signIn("admin", reset.out().strip()) == 303);
        }
    }

    @Test
    @Tag("e2e")
    void oneSignIn_opensTheConsoleOfEveryGateway() throws Exception {
        try (InProcessGateway first = first(dir).start();
                InProcessGateway standby = second(first, dir, "--console-url", "https://b.example/")
                        .start()) {
            ConsoleHttp firstConsole = new ConsoleHttp(first);
            assertThat(firstConsole.signIn("admin", first.consolePassword())).isEqualTo(303);
            ConsoleHttp standbyConsole = new ConsoleHttp(standby);
            standbyConsole.setCookie(firstConsole.cookie());
            await().untilAsserted(
                            () -> assertThat(standbyConsole.page("/account")).contains("admin"));
            await().untilAsserted(() -> assertThat(standbyConsole.page("/api/v1/gateways"))
                    .contains(first.target(), standby.target(), "\"owned_namespaces\":2", "\"owned_namespaces\":0"));
            assertThat(standbyConsole.page("/gateways"))
                    .as("links and commands use the external URL")
                    .contains("href=\"https://b.example/\"", "https://b.example/api/v1/gateways");

            Map<String, String> quota = Map.of("quota-nodes", "2");
            assertThat(firstConsole.submit("/namespaces/alpha/settings", quota).statusCode())
                    .isEqualTo(303);
            await().untilAsserted(() -> assertThat(standbyConsole.page("/api/v1/namespaces/alpha/quotas"))
                    .contains("\"value\":2}"));
        }
    }

    @Test
    @Tag("e2e")
    void i2_aBlockedCertificate_isRefusedByEveryGateway() throws Exception {
        assertBlockedEverywhereWithin(JvmSetup.TIMEOUT);
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void i2_aBlockedCertificate_isRefusedByEveryGateway_withinFiveSeconds() throws Exception {
        assertBlockedEverywhereWithin(Duration.ofSeconds(5));
    }

    /**
     * Blocks a client certificate in one gateway's console, and asserts that the other gateway starts refusing that
     * certificate within the given time.
     */
    private void assertBlockedEverywhereWithin(Duration limit) throws Exception {
        try (InProcessGateway first = first(dir).start();
                InProcessGateway standby = second(first, dir).start();
                MemberChannel blocked = node(standby, 1);
                MemberChannel otherNode = node(standby, 2)) {
            assertThat(listed(blocked)).isEmpty();
            ConsoleHttp admin = new ConsoleHttp(first);
            assertThat(admin.signIn("admin", first.consolePassword())).isEqualTo(303);
            String serial = first.certs()
                    .namespace("alpha")
                    .node(1)
                    .credential()
                    .certificate()
                    .getSerialNumber()
                    .toString(16);
            Map<String, String> certificate = Map.of("member", "alpha/node/1", "serial", serial, "reason", "a test");
            assertThat(admin.submit("/certificates/block", certificate).statusCode())
                    .isEqualTo(303);
            await().atMost(limit).until(() -> isRefused(blocked));
            assertThat(listed(otherNode)).isEmpty();
            standby.awaitLogged("Disconnecting alpha/node/1");
        }
    }

    private static boolean isRefused(MemberChannel channel) {
        try {
            listed(channel);
            return false;
        } catch (StatusRuntimeException _) {
            return true;
        }
    }

    /**
     * The test makes the owner's etcd lease expire by freezing the owner's clock, which stops the lease renewals. If
     * the lease expires earlier because the machine is slow, the test still passes.
     */
    @Test
    @Tag("e2e")
    void t1_whenTheLeaseOfTheOwnerExpires_theStandbyTakesOver_andNoSessionIsLost() throws Exception {
        try (InProcessGateway first = first(dir, "--cluster-lease-ttl=2s").start();
                MemberChannel atFirst = node(first, 1)) {
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .untilAsserted(() -> register(atFirst, 1, 11));
            try (InProcessGateway standby = second(first, dir).start();
                    MemberChannel atStandby = node(standby, 1)) {
                first.clock().freeze();

                await().until(() -> standby.ownedSlots() == RunningGateway.SLOTS);
                await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                        .untilAsserted(
                                () -> assertThat(heartbeat(atStandby, 1, 11).getStatus())
                                        .isEqualTo("acknowledged"));
                await("the previous owner to give up its slots").until(() -> first.ownedSlots() == 0);
            }
        }
    }

    /** Tests a takeover at a realistic scale, with 1,000 registered nodes and a three-member etcd. */
    @Test
    @Tag("long")
    @Tag("alone")
    void t1_whenTheOwnerIsKilled_theStandbyTakesOver_andNoSessionIsLost() throws Exception {
        int sessions = 1_000;
        Duration lease = Duration.ofSeconds(3);
        // After a takeover, node leases are extended by the gateway's etcd lease TTL, plus one heartbeat interval, plus
        // a small margin.
        Duration leaseExtension = Duration.ofSeconds(9);
        List<MemberNode> members = new ArrayList<>();
        try (EtcdProcess etcd = EtcdProcess.start(dir, 3);
                Relay entrance = new Relay(1)) {
            String[] options = {
                "--store",
                "etcd",
                "--etcd-endpoints=" + etcd.endpoints(),
                "--cluster-lease-ttl=" + lease.toSeconds() + "s",
                "--heartbeat-interval=5s",
                "--node-timeout=60s"
            };
            try (GatewayProcess first = first(dir, options)
                    .nodes(List.of(NodeRange.of("alpha", 1, sessions)))
                    .startProcess()) {
                // The standby runs only briefly before the kill, so that rebalancing does not move the namespace to it.
                GatewayBuilder second = second(first, dir, options);
                List<String> targets = List.of(first.target(), entrance.target());
                for (int id = 1; id <= sessions; id++) {
                    members.add(new MemberNode(
                            targets, first.certs().namespace("alpha").nodeDirectory(id)));
                }
                try (InProcessGateway standby = second.start()) {
                    entrance.redirect(standby.port());
                    Instant killed = Instant.now();
                    first.process().kill();
                    Duration takeover = Duration.between(killed, standby.awaitTakeover(killed));
                    System.out.printf(
                            "ClusterIT: with %d sessions the standby took over after %d ms (lease %d ms)%n",
                            sessions, takeover.toMillis(), lease.toMillis());
                    MemberNode.awaitHeartbeats(members, standby, leaseExtension);
                    members.forEach(MemberNode::close);
                }
            } finally {
                members.forEach(MemberNode::close);
            }
        }
    }

    /**
     * Verifies that a restarted gateway does not wait for the etcd lease of its previous process to expire. Waiting is
     * unnecessary because the gateway can detect that the previous process has exited.
     */
    @Test
    @Tag("long")
    void aRestartedGateway_becomesTheOwnerImmediately() throws Exception {
        try (GatewayProcess gateway = first(dir).startProcess();
                MemberChannel channel = node(gateway, 1)) {
            register(channel, 1, 11);
            gateway.process().kill();
        }
        // The killed process's etcd lease lasts longer than the startup timeout, so start() would fail if the gateway
        // waited for that lease to expire.
        try (InProcessGateway restarted = first(dir).start();
                MemberChannel channel = node(restarted, 1)) {
            assertThat(register(channel, 1, 11).getStatus()).isEqualTo("updated");
        }
    }
}
