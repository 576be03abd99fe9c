package io.rollcall.systemtests.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.Relay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the load that a gateway puts on etcd, and its alarms, with the etcd user that the guide recommends. */
@Tag("e2e")
class RestrictedEtcdIT {
    @TempDir
    private Path dir;

    private EtcdProcess etcd;
    private RestrictedEtcd proxy;
    private Relay relay;

    @BeforeEach
    void start() throws IOException {
        etcd = EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), 1);
        proxy = new RestrictedEtcd(etcd);
        relay = new Relay(proxy.port());
    }

    @AfterEach
    void stop() throws IOException {
        relay.close();
        proxy.close();
        etcd.close();
    }

    private GatewayBuilder builder() {
        return GatewayPair.first(dir, "--etcd-endpoints", relay.target().replace("localhost", "127.0.0.1"));
    }

    /** Writes a key outside the gateway's prefix, and returns the revision. */
    private long writeElsewhere() throws IOException, InterruptedException {
        String fields = etcd.ctl("put", "/another/program", "value", "--write-out=fields");
        return Long.parseLong(fields.replaceFirst("(?s).*\"Revision\" : (\\d+).*", "$1"));
    }

    @Test
    void quietWatches_resumeAtTheReportedRevision_andADeniedCompactionRaisesAnAlarm() throws Exception {
        try (InProcessGateway gateway = builder().options("--etcd-compact=on").start()) {
            gateway.awaitLogged("etcd permits that only to its root user");
            int watches = proxy.watchStarts.size();
            writeElsewhere();
            long revision = writeElsewhere();
            long responses = proxy.watchResponses.get();
            await().until(() -> proxy.watchResponses.get() > responses + 5L * watches);

            relay.closeConnections();

            await().until(() -> proxy.watchStarts.size() >= 2 * watches);
            assertThat(proxy.watchStarts.stream().skip(watches).toList())
                    .allSatisfy(start -> assertThat(start).isGreaterThanOrEqualTo(revision));
            assertThat(proxy.watchStarts).allSatisfy(start -> assertThat(start).isPositive());
        }
    }

    @Test
    void anEtcdThatHidesItsMembers_isRefusedWithTheAffectedVersions() {
        proxy.denied.add("MemberList");

        assertThatThrownBy(() -> builder().start().close()).hasMessageContaining("3.5.28 and 3.6.9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"has no leader", "closes connections"})
    @Tag("long")
    void aFailingMember_getsAtMostTwoConnectionsPerSecond_andIsUsedAgainWhenItRecovers(String fault) throws Exception {
        try (InProcessGateway gateway = builder().start();
                Relay closing = new Relay(1)) {
            proxy.hasNoLeader = fault.equals("has no leader");
            relay.redirect(
                    proxy.hasNoLeader
                            ? proxy.port()
                            : Integer.parseInt(closing.target().split(":")[1]));
            Thread.sleep(10_000);
            int before = relay.accepted();
            long start = System.nanoTime();
            Thread.sleep(10_000);
            int connections = relay.accepted() - before;
            assertThat(connections)
                    .isBetween(
                            1,
                            2
                                    * (int) Duration.ofNanos(System.nanoTime() - start)
                                            .toSeconds());

            long responses = proxy.watchResponses.get();
            long recovery = System.nanoTime();
            if (proxy.hasNoLeader) {
                proxy.hasNoLeader = false;
            } else {
                relay.redirect(proxy.port());
            }
            await().until(() -> proxy.watchResponses.get() > responses);
            gateway.awaitReadiness(200);
            System.out.println("The member " + fault + ": " + connections + " connections in 10 s, recovered in "
                    + Duration.ofNanos(System.nanoTime() - recovery));
        }
    }

    @Test
    @Tag("long")
    void aNewGateway_isUnready_untilAPeerHasReachedIt_orNoneIsLeft() throws Exception {
        try (InProcessGateway first = builder().start()) {
            first.awaitReadiness(200);
            GatewayBuilder second = GatewayPair.second(first, dir, "--etcd-endpoints", etcd.endpoints());
            try (InProcessGateway reachable = second.start()) {
                reachable.awaitReadiness(200);
            }
            try (InProcessGateway unreachable =
                    second.options("--advertise-ports=peer=1").start()) {
                await().during(Duration.ofSeconds(2)).until(() -> unreachable.probe("/readyz?allow-stale") == 503);
                first.awaitReadiness(200);
                first.shutDown();
                unreachable.awaitReadiness(200);
            }
        }
    }
}
