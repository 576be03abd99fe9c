package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.LONG_LEASE;
import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.reportLeader;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.server.store.audit.AuditVerification;
import io.rollcall.server.testing.FakeJwksServer;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.SmallDisk;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.v1.GetLeaderRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a gateway on a real etcd hands its slots over only if its disk fails. Gateway A starts first and claims all slots. The
 * etcd lease is so long that no slot moves because of rebalancing or an expired lease.
 */
class UnfitGatewayIT {

    @TempDir
    private Path dir;

    private DevCerts certs;

    @BeforeEach
    void issueCertificates() throws IOException {
        certs = DevCerts.in(dir.resolve("certs"));
        certs.issue(NodeRange.parse("alpha:1-3"));
    }

    private GatewayBuilder gateway(String name) throws IOException {
        return GatewayBuilder.in(dir.resolve(name))
                .onEtcd()
                .certs(certs)
                .options(LONG_LEASE)
                .options(GatewayBuilder.NO_RATE_LIMITS);
    }

    private static void registerEventually(MemberChannel channel, int node, long incarnation) {
        await().ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .untilAsserted(() -> register(channel, node, incarnation));
    }

    private static void awaitHealth(MemberChannel channel, ServingStatus expected) {
        HealthCheckRequest request =
                HealthCheckRequest.newBuilder().setService("GatewayService").build();
        await().until(() ->
                HealthGrpc.newBlockingStub(channel.channel()).check(request).getStatus() == expected);
    }

    private static void awaitOnGatewaysPage(RunningGateway at, RunningGateway first, String text) throws Exception {
        ConsoleHttp console = new ConsoleHttp(at);
        console.signIn("admin", first.consolePassword());
        await().untilAsserted(() -> assertThat(console.page("/gateways")).contains(text));
    }

    @Test
    @Tag("long")
    void aGatewayWithAFullDisk_handsOver_keepsForwarding_andTakesOverAgainAfterItRecovers() throws Exception {
        try (SmallDisk disk = new SmallDisk(dir.resolve("a/data"), "8m");
                InProcessGateway a = gateway("a").start();
                InProcessGateway b = gateway("b").start();
                MemberChannel leader = node(a, 1);
                MemberChannel follower = node(a, 2)) {
            register(leader, 1, 11);
            reportLeader(leader, 1, 11, 3);
            disk.fill();
            // The first few records may still fit into blocks that are already allocated.
            await().ignoreExceptionsInstanceOf(StatusRuntimeException.class).until(() -> {
                register(follower, 2, System.nanoTime());
                return b.ownedSlots() == RunningGateway.SLOTS;
            });

            assertForwardsButIsNotReady(a, follower);
            awaitOnGatewaysPage(b, a, "Cannot write its audit log.");
            await("the new owner to remove the dead leader").until(() -> {
                b.elapse(Duration.ofSeconds(5));
                heartbeat(follower, 2, 22);
                return !stub(follower)
                        .getLeader(GetLeaderRequest.getDefaultInstance())
                        .hasLeader();
            });

            disk.free();
            a.awaitReadiness(200);
            Instant recovered = Instant.now();
            b.shutDown();
            a.awaitTakeover(recovered);
            register(leader, 1, 12);
        }
    }

    @Test
    @Tag("long")
    void d2_aGatewayWithAHangingDisk_handsOver_andLaterRetractsTheChangeThatTimedOut() throws Exception {
        try (InProcessGateway a = gateway("a").start();
                InProcessGateway b = gateway("b").start();
                MemberChannel node1 = node(a, 1);
                MemberChannel node2 = node(a, 2);
                MemberChannel node3 = node(a, 3)) {
            register(node1, 1, 11);
            try (AutoCloseable _ = a.hangAuditLog()) {
                assertThatThrownBy(() -> register(node3, 3, 33)).hasMessageContaining("audit log");
                b.awaitTakeover(Instant.EPOCH);
                assertForwardsButIsNotReady(a, node2);
                assertThat(heartbeat(node1, 1, 11).getStatus()).isEqualTo("acknowledged");
                a.awaitLogged("check the disk that holds the data directory");
            }
            a.awaitReadiness(200);
            new AuditLines(a.dataDir()).await("not-committed", _ -> true);
            assertThat(listed(node1)).containsExactly(1, 2);
            a.shutDown();
            b.shutDown();
            AuditVerification.assertIntact(a.dataDir(), b.dataDir());
        }
    }

    @Test
    @Tag("long")
    void aHangingDisk_isNoticedWithoutAChange() throws Exception {
        try (InProcessGateway a = gateway("a").start();
                InProcessGateway b = gateway("b").start();
                AutoCloseable _ = a.hangAuditLog();
                MemberChannel reader = node(a, 1)) {
            assertThat(listed(reader)).as("the new connection is audited").isEmpty();
            b.awaitTakeover(Instant.EPOCH);
            a.awaitReadiness(503);
        }
    }

    @Test
    @Tag("long")
    void i4_anOwnerThatCannotFetchTheSigningKeys_servesTheNamespaceThroughAnotherGateway() throws Exception {
        CertificateAuthority ca = TenantFiles.newAuthority("keys");
        Path caFile =
                Files.writeString(dir.resolve("keys-ca.pem"), ca.credential().certificatePem());
        try (FakeJwksServer keys = new FakeJwksServer(ca.certificate(CertificateSpec.server("CN=keys")))) {
            keys.serve(Files.readString(certs.dir().resolve("alpha/jwks.json")));
            TenantFiles.write(
                    certs.configuration(),
                    Files.readString(certs.configuration())
                            .replace("alpha/jwks.json", keys.url() + "\n    jwks-ca: " + caFile));
            try (InProcessGateway a = gateway("a").start();
                    MemberChannel atA = node(a, 1)) {
                registerEventually(atA, 1, 11);
                keys.fail(503);
                // The hanging disk makes B the owner.
                try (InProcessGateway b = gateway("b").start();
                        AutoCloseable _ = a.hangAuditLog();
                        MemberChannel forwarded = node(a, 2);
                        MemberChannel atB = node(b, 3)) {
                    assertThat(listed(forwarded)).containsExactly(1);
                    b.awaitTakeover(Instant.EPOCH);

                    assertForwardsButIsNotReady(a, forwarded);
                    assertThatThrownBy(() -> register(atB, 3, 33)).hasMessageContainingAll("UNAVAILABLE", "keys");
                }
            }
        }
    }

    private static void assertForwardsButIsNotReady(RunningGateway unfit, MemberChannel node2) throws Exception {
        registerEventually(node2, 2, 22);
        assertThat(heartbeat(node2, 2, 22).getStatus()).isEqualTo("acknowledged");
        assertThat(listed(node2)).contains(2);
        unfit.awaitReadiness(503);
        awaitHealth(node2, ServingStatus.SERVING);
    }
}
