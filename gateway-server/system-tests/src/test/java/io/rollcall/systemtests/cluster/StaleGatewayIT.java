package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.reportLeader;
import static io.rollcall.systemtests.harness.NodeCalls.stub;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.issuer.Credential;
import io.rollcall.server.registry.Freshness;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.FakeFreshness;
import io.rollcall.server.testing.ForwardingStore;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.TargetsClient;
import io.rollcall.v1.GetNodesRequest;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the users of a gateway see when that gateway loses contact with etcd. */
@Tag("e2e")
class StaleGatewayIT {
    private static final Duration REVOCATION_LIMIT = Duration.ofSeconds(5);

    /** The standby receives nothing from etcd while the test holds this permit. */
    private final Semaphore etcdTraffic = new Semaphore(1, true);

    private final String prefix = "--etcd-prefix=/" + UUID.randomUUID() + "/";

    @TempDir
    private Path dir;

    /** The test sets the standby's freshness, so that it does not have to wait for the gateway to detect the fault. */
    @Test
    void r2_i2_everyApi_reportsTheAgeWhileStale_andRefusesWhileBehind() throws Exception {
        FakeFreshness freshness = new FakeFreshness();
        try (Relay relay = relayTo(SharedEtcd.get());
                InProcessGateway owner = GatewayPair.startFrozen(owner(SharedEtcd.get()));
                InProcessGateway standby = GatewayPair.startFrozen(withFreshness(standby(owner, relay), freshness));
                MemberChannel blocked = node(standby, 2)) {
            ConsoleHttp admin = administrator(owner);
            try (GatewayUsers users = new GatewayUsers(standby, sameSessionAt(standby, admin))) {
                register(blocked, 2, 22);

                // Wait for two different ages. The first may arrive with the registration's message, before the gateway
                // has sampled it. If the age then returned to zero, the gateway would see no change, and with its clock
                // frozen, it would send no further message.
                freshness.age = Duration.ofSeconds(3);
                await().until(() -> users.watchAgeMillis() == 3_000);
                freshness.age = Duration.ofSeconds(7);
                await().until(() -> users.watchAgeMillis() == 7_000);
                assertThat(users.readAges())
                        .allSatisfy((api, age) -> assertThat(age).as(api).isEqualTo(7));
                assertThat(users.healthCheckAgeMillis()).isEqualTo(7_000);
                assertThat(users.isXdsStreamOpen()).isTrue();

                freshness.age = Duration.ZERO;
                await().until(() -> users.watchAgeMillis() == 0);
                assertThat(users.readAges().values()).containsOnly(0L);

                etcdTraffic.acquire();
                revoke(admin, owner);
                assertThatTheOwnerRefusesForwardedWrites(blocked, users.console);

                freshness.age = Duration.ofSeconds(7);
                freshness.isBehind = true;
                users.awaitStreamsClosed();
                users.assertRefusedAsBehind();

                etcdTraffic.release();
                freshness.isBehind = false;
                freshness.age = Duration.ZERO;
                awaitRecovery(users, standby);
            } finally {
                etcdTraffic.release();
            }
        }
    }

    private static void assertThatTheOwnerRefusesForwardedWrites(MemberChannel blocked, ConsoleHttp removedUser)
            throws Exception {
        assertThat(catchThrowable(() -> reportLeader(blocked, 2, 22, 9)))
                .isNotNull()
                .extracting(LongLivedClient::reason)
                .isEqualTo("UNAUTHENTICATED CREDENTIAL_REVOKED");
        assertThat(removedUser
                        .submit("/namespaces/alpha/evict-nodes?node=2", Map.of("reason", "a test"))
                        .body())
                .contains("Nothing was changed: your account was removed");
    }

    @Test
    @Tag("long")
    @Tag("alone")
    void r2_i2_aGatewayThatIsCutOffFromEtcd_stopsServingWithinFiveSecondsOfARevocation() throws Exception {
        try (Relay relay = relayTo(SharedEtcd.get());
                InProcessGateway owner = owner(SharedEtcd.get()).start();
                InProcessGateway standby = standby(owner, relay).start();
                MemberChannel leader = node(owner, 3)) {
            ConsoleHttp admin = administrator(owner);
            try (GatewayUsers users = new GatewayUsers(standby, sameSessionAt(standby, admin))) {
                register(leader, 3, 33);

                etcdTraffic.acquire();
                long start = System.nanoTime();
                revoke(admin, owner);
                users.awaitStreamsClosed();
                assertThat(users.consoleStatuses()).containsOnly(503);
                Duration delay = Duration.ofNanos(System.nanoTime() - start);
                System.out.printf("StaleGatewayIT: the revocations took effect after %d ms%n", delay.toMillis());
                assertThat(delay).isLessThan(REVOCATION_LIMIT);
                reportLeader(leader, 3, 33, 4);
                users.assertRefusedAsBehind();

                etcdTraffic.release();
                awaitRecovery(users, standby);
                await().until(() -> users.term() == 4);
            } finally {
                etcdTraffic.release();
            }
        }
    }

    @Test
    @Tag("long")
    void i2_aGatewayWhoseLeaseHasExpired_stillLearnsOfARevocation_withoutFloodingThePeersLogs() throws Exception {
        String[] shortLease = {"--cluster-lease-ttl=3s", "--cluster-grace=1s"};
        try (Relay relay = relayTo(SharedEtcd.get());
                InProcessGateway owner =
                        owner(SharedEtcd.get()).options(shortLease).start();
                InProcessGateway standby = standby(owner, relay)
                        .options(shortLease)
                        .options(ownPeerCertificate(owner.certs()))
                        .start()) {
            ConsoleHttp admin = administrator(owner);
            try (GatewayUsers users = new GatewayUsers(standby, sameSessionAt(standby, admin))) {
                etcdTraffic.acquire();
                await().until(() -> users.watchAgeMillis() > 12_000);

                revoke(admin, owner);

                users.awaitStreamsClosed();
                assertThat(users.consoleStatuses()).containsOnly(503);
                assertThat(new AuditLines(owner.dataDir()).text().lines())
                        .filteredOn(line -> line.contains("is not a running member"))
                        .hasSizeBetween(1, 10);
                assertThat(owner.log()).noneMatch(line -> line.contains("is not a running member"));
            } finally {
                etcdTraffic.release();
            }
        }
    }

    @Test
    @Tag("long")
    void r2_whileAllOfEtcdIsDown_readsContinue_andReportTheirAge() throws Exception {
        String[] shortLease = {"--cluster-lease-ttl=3s", "--cluster-grace=1s"};
        try (EtcdProcess etcd = EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), 1);
                Relay relay = relayTo(etcd);
                InProcessGateway other = owner(etcd).options(shortLease).start();
                InProcessGateway gateway =
                        standby(other, relay).options(shortLease).start();
                GatewayUsers users = new GatewayUsers(gateway, sameSessionAt(gateway, administrator(other)));
                MemberChannel atOther = node(other, 2)) {
            etcd.members().getFirst().kill();
            assertThat(catchThrowable(() -> register(atOther, 2, 22)))
                    .as("a write")
                    .isNotNull();
            other.awaitReadiness(503);
            gateway.awaitReadiness(503);

            await().until(() -> users.watchAgeMillis() > 0);
            assertThat(users.readAges())
                    .allSatisfy((api, age) -> assertThat(age).as(api).isPositive());
            assertThat(LongLivedClient.reason(catchThrowable(users::healthCheckAgeMillis)))
                    .isEqualTo("UNAVAILABLE NOT_OWNER");
            assertThat(users.isXdsStreamOpen()).isTrue();
            assertThat(users.console.signIn(GatewayUsers.ACCOUNT, ConsoleHttp.PASSWORD))
                    .isEqualTo(303);
            assertThat(users.console.page("/namespaces/alpha")).contains("Stale data");
            assertThat(stub(atOther)
                            .getNodes(GetNodesRequest.getDefaultInstance())
                            .getStateAgeMs())
                    .isPositive();
            assertThat(new TargetsClient(other, "alpha", users.token).get())
                    .as("http_sd at the gateway whose write failed")
                    .matches(list -> list.statusCode() == 200
                            && list.headers().firstValue("Age").isPresent());

            etcd.members().getFirst().start();
            await().until(() -> users.watchAgeMillis() == 0);
        }
    }

    /** Removes the account and the API token of the {@link GatewayUsers}, and blocks the certificate of node 2. */
    private static void revoke(ConsoleHttp admin, RunningGateway gateway) throws Exception {
        String serial = gateway.certs()
                .namespace("alpha")
                .node(2)
                .credential()
                .certificate()
                .getSerialNumber()
                .toString(16);
        assertThat(List.of(
                        admin.submit("/accounts/" + GatewayUsers.ACCOUNT + "/remove", Map.of()),
                        admin.submit("/api-tokens/" + GatewayUsers.TOKEN + "/revoke", Map.of()),
                        admin.submit(
                                "/certificates/block",
                                Map.of("member", "alpha/node/2", "serial", serial, "reason", "a test"))))
                .extracting(HttpResponse::statusCode)
                .containsOnly(303);
    }

    /** Waits until the gateway serves again, and refuses only the credentials that were revoked. */
    private static void awaitRecovery(GatewayUsers users, RunningGateway gateway) throws Exception {
        gateway.awaitReadiness(200);
        users.awaitGrpcHealth(ServingStatus.SERVING);
        await().untilAsserted(() -> assertThat(users.consoleStatuses()).isSubsetOf(401, 429));
        try (MemberChannel blocked = node(gateway, 2);
                MemberChannel valid = node(gateway, 1)) {
            await().until(() -> catchThrowable(() -> listed(blocked)) != null);
            assertThat(listed(valid)).contains(1);
        }
    }

    private Relay relayTo(EtcdProcess etcd) throws IOException {
        return new Relay(etcd.addresses().getFirst().port(), () -> {
            etcdTraffic.acquire();
            etcdTraffic.release();
        });
    }

    private GatewayBuilder owner(EtcdProcess etcd) {
        return GatewayPair.first(dir, options(etcd.endpoints()));
    }

    private GatewayBuilder standby(RunningGateway owner, Relay relay) {
        return GatewayPair.second(owner, dir, options(relay.target()));
    }

    private String[] options(String endpoints) {
        return new String[] {
            "--peer-port=0", "--store", "etcd", prefix, "--etcd-compact=off", "--etcd-endpoints", endpoints
        };
    }

    /** A gateway that shares its peer certificate with a running gateway would count as running too. */
    private String[] ownPeerCertificate(DevCerts certs) throws IOException {
        Credential peer = certs.serverIssuer().certificate(DevCerts.peer("standby"));
        return new String[] {
            "--peer-certificate=" + Files.writeString(dir.resolve("peer-cert.pem"), peer.certificatePem()),
            "--peer-key-file=" + Files.writeString(dir.resolve("peer-key.pem"), peer.keyPem())
        };
    }

    private static GatewayBuilder withFreshness(GatewayBuilder gateway, Freshness freshness) {
        return gateway.wrapStore(store -> new ForwardingStore(store) {
            @Override
            public Freshness freshness() {
                return freshness;
            }
        });
    }

    private static ConsoleHttp administrator(RunningGateway gateway) throws Exception {
        ConsoleHttp admin = new ConsoleHttp(gateway);
        assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        return admin;
    }

    private static ConsoleHttp sameSessionAt(RunningGateway gateway, ConsoleHttp signedIn) throws Exception {
        ConsoleHttp console = new ConsoleHttp(gateway);
        console.setCookie(signedIn.cookie());
        await("the session to be replicated")
                .ignoreExceptions()
                .until(() -> !console.page("/account").isEmpty());
        return console;
    }
}
