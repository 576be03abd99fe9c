package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static io.rollcall.systemtests.harness.NodeCalls.reportLeader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.server.store.etcd.EtcdClient;
import io.rollcall.server.store.etcd.EtcdKeys;
import io.rollcall.server.store.etcd.EtcdRegistry;
import io.rollcall.server.store.etcd.StoreInternals;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.EtcdSnapshot;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.RunningGateway;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests restores of etcd that etcd's own revision does not reveal (D3). */
class EtcdRestoreIT {
    @TempDir
    private Path dir;

    private EtcdProcess etcd;

    @BeforeEach
    void startEtcd() throws IOException {
        etcd = EtcdProcess.start(Files.createDirectory(dir.resolve("etcd")), 1, EtcdSnapshot.FAST_ELECTION);
    }

    @AfterEach
    void stopEtcd() {
        etcd.close();
    }

    private EtcdSnapshot snapshot() throws Exception {
        return new EtcdSnapshot(etcd, dir.resolve("etcd"));
    }

    private GatewayBuilder first() {
        return GatewayPair.first(dir, "--store", "etcd", "--etcd-endpoints", etcd.endpoints());
    }

    private GatewayBuilder withNewDataDirectory(RunningGateway first) {
        return GatewayPair.second(first, dir, "--store", "etcd", "--etcd-endpoints", etcd.endpoints());
    }

    private static void assertRefused(GatewayBuilder gateway, String evidence) {
        assertThatThrownBy(() -> gateway.start().close())
                .hasMessageContainingAll("etcd was rolled back", evidence, "rollcall-gateway adopt-restore");
    }

    private void adopt() throws IOException {
        try (EtcdClient client = StoreInternals.client(etcd)) {
            new EtcdRegistry(client, new EtcdKeys("/rollcall/"))
                    .adopt(new SecureRandom(), Instant.now(), new EnrollmentRestore(null, false));
        }
    }

    /** The restored history has not been compacted, so the watch resumes without any error. */
    @Test
    @Tag("long")
    void d3_aRestoreUnderARunningGateway_stopsIt_andKeepsNewGatewaysOut() throws Exception {
        try (InProcessGateway gateway = first().start();
                MemberChannel node1 = node(gateway, 1);
                MemberChannel node2 = node(gateway, 2)) {
            EtcdSnapshot snapshot = snapshot();
            register(node1, 1, 1);

            snapshot.restoreWithBump(false);

            gateway.awaitLogged("of namespace alpha); if etcd was restored intentionally");
            assertThatThrownBy(() -> register(node2, 2, 1)).isInstanceOf(StatusRuntimeException.class);
            assertRefused(withNewDataDirectory(gateway), "marked the registry");
        }
    }

    @Test
    @Tag("long")
    void d3_i2_aRestoreThatLosesOnlyACertificateBlock_raisesTheAlarm_andTheBlockStays() throws Exception {
        try (InProcessGateway gateway = first().start();
                MemberChannel node2 = node(gateway, 2)) {
            ConsoleHttp admin = new ConsoleHttp(gateway);
            assertThat(admin.signIn("admin", gateway.consolePassword())).isEqualTo(303);
            EtcdSnapshot snapshot = snapshot();
            String serial = gateway.certs()
                    .namespace("alpha")
                    .node(1)
                    .credential()
                    .certificate()
                    .getSerialNumber()
                    .toString(16);
            Map<String, String> block = Map.of("member", "alpha/node/1", "serial", serial, "reason", "a test");
            assertThat(admin.submit("/certificates/block", block).statusCode()).isEqualTo(303);
            awaitRecordWriteSaved();

            snapshot.restoreWithBump(true);

            gateway.awaitLogged("etcd has lost a change to a record");
            await().untilAsserted(
                            () -> assertThat(ConsoleHttp.scrape(gateway)).contains("type=\"etcd_rolled_back\"} 1.0"));
            assertThat(listed(node2)).isEmpty();
            try (MemberChannel blocked = node(gateway, 1)) {
                assertThatThrownBy(() -> listed(blocked)).isInstanceOf(StatusRuntimeException.class);
            }
        }
    }

    private void awaitRecordWriteSaved() throws Exception {
        String json = etcd.ctl("get", "--prefix", "/rollcall/w/console/", "--write-out=json");
        String revision = json.replaceAll("(?s).*\"mod_revision\":(\\d+).*", "$1");
        await().untilAsserted(() -> assertThat(dir.resolve("a/data/etcd-keys.json"))
                .content()
                .containsPattern("w/console/\\w+\":\\{\"modRevision\":" + revision + ","));
    }

    @Test
    @Tag("long")
    void d3_b2_aNewGatewayThatStartsFirst_isStoppedByOneThatRemembersTheLostChanges() throws Exception {
        GatewayBuilder newGateway;
        try (InProcessGateway gateway = first().start()) {
            newGateway = withNewDataDirectory(gateway);
        }
        EtcdSnapshot snapshot = snapshot();
        try (InProcessGateway gateway = first().start();
                MemberChannel node1 = node(gateway, 1)) {
            register(node1, 1, 1);
            reportLeader(node1, 1, 1, 5);
        }
        snapshot.restoreWithBump(true);

        try (InProcessGateway unaware = newGateway.start();
                MemberChannel node2 = node(unaware, 2)) {
            // Advance the namespace beyond the lost revision.
            for (int incarnation = 1; incarnation < 10; incarnation++) {
                register(node2, 2, incarnation);
            }
            assertRefused(first(), "of namespace alpha");
            unaware.awaitLogged("another gateway has detected the rollback");
            assertThatThrownBy(() -> register(node2, 2, 10)).isInstanceOf(StatusRuntimeException.class);
        }

        adopt();
        newGateway.start().close();
        try (InProcessGateway gateway = first().start();
                MemberChannel node1 = node(gateway, 1)) {
            register(node1, 1, 2);
            assertThat(listed(node1)).containsExactly(1, 2);
        }
    }
}
