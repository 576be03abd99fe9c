package io.rollcall.systemtests.enrollment;

import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.store.audit.AuditVerification;
import io.rollcall.server.testing.EtcdProcess;
import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Relay;
import io.rollcall.systemtests.harness.RunningGateway;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/** Deletes namespaces in a gateway cluster. The first gateway owns all namespaces until it stops. */
@Tag("e2e")
class ClusterDeletionIT {
    @TempDir
    private Path dir;

    private GatewayBuilder gateway(String name) {
        return GatewayBuilder.in(dir.resolve(name))
                .onEtcd()
                .enrollment()
                .options("--peer-port=0", "--cluster-lease-ttl=60s");
    }

    private GatewayBuilder standbyOf(RunningGateway owner) {
        owner.awaitTakeover(Instant.EPOCH);
        return gateway("b").certs(owner.certs());
    }

    private static DeletionAdmin follow(DeletionAdmin admin, RunningGateway other) throws Exception {
        DeletionAdmin there = admin.at(other);
        await().until(() -> there.api().send("GET /namespaces", "").status() == 200);
        return there;
    }

    private void assertLogsVerify(String... gateways) throws Exception {
        for (String name : gateways) {
            AuditVerification.assertIntact(dir.resolve(name).resolve("data"));
        }
    }

    @Test
    void i1_aNamespaceIsDeletedAtAllGateways_andTheNextOwnerCompletesAnInterruptedDeletion() throws Exception {
        InterruptedErasure interruption = new InterruptedErasure(false);
        try (InProcessGateway a = gateway("a").wrapStore(interruption).start();
                InProcessGateway b = standbyOf(a).start();
                Tenant neighbor = new Tenant(b, "bank");
                Tenant first = new Tenant(b, "shop")) {
            DeletionAdmin admin = DeletionAdmin.signIn(a);
            DeletionAdmin atB = follow(admin, b);
            admin.startDeleting("shop");
            first.awaitDisconnected();
            interruption.awaitFailure();
            assertThat(atB.unserved()).containsExactly("shop deleting");
            a.shutDown();
            await().until(atB::unserved, List::isEmpty);

            try (InProcessGateway restarted = gateway("a").start();
                    Tenant second = new Tenant(restarted, "shop")) {
                first.assertLockedOut(restarted);
                await("the other gateway to receive the new namespace")
                        .untilAsserted(() -> assertThat(atB.api()
                                        .ok("GET /namespaces/shop/nodes")
                                        .get("nodes"))
                                .hasSize(1));
                first.assertLockedOut(b);
                admin.at(restarted).delete("shop");
                second.awaitDisconnected();
                await("the other gateway to complete the deletion")
                        .until(() -> atB.api().send("GET /namespaces/shop", "").status() == 404
                                && atB.unserved().isEmpty());
                try (Tenant third = new Tenant(b, "shop")) {
                    second.assertLockedOut(b);
                    third.assertUndisturbed();
                    neighbor.assertUndisturbed();
                }
            }
        }
        assertLogsVerify("a", "b");
    }

    @Test
    @Tag("long")
    void damageToAnAppliedNamespace_isConfined_andEndsWhenItIsDeletedAndAppliedAgain() throws Exception {
        TenantFiles files = new TenantFiles(dir);
        try (InProcessGateway a = gateway("a").certs(files.certs).start();
                Tenant neighbor = new Tenant(a, "bank")) {
            DeletionAdmin admin = DeletionAdmin.signIn(a);
            try (InProcessGateway b = gateway("b").certs(files.certs).start();
                    MemberChannel node = node(b, 1)) {
                await().ignoreExceptions().until(() -> register(node, 1, 11).getIsBootstrap());
                SharedEtcd.get().ctl("put", commitKey(files, "alpha"), "damaged");
                await().until(admin::unserved, List.of("alpha damaged")::equals);
                await().untilAsserted(
                                () -> assertThatThrownBy(() -> listed(node)).hasMessageContaining("damaged"));
                assertThatThrownBy(() -> new Tenant(a, "alpha")).hasMessageContaining("already exists");
            }
            admin.delete("alpha");
            a.apply(files.yaml);

            // This gateway remembers a revision of the damaged namespace, and must not find a rollback.
            try (InProcessGateway b = gateway("b").certs(files.certs).start();
                    MemberChannel node = node(b, 2)) {
                await().ignoreExceptions().until(() -> register(node, 2, 21).getIsBootstrap());
                assertThat(listed(node)).containsExactly(2);
            }
            await().ignoreExceptions().untilAsserted(neighbor::assertUndisturbed);
        }
        assertLogsVerify("a", "b");
    }

    private static String commitKey(TenantFiles files, String namespace) {
        return "/" + UUID.nameUUIDFromBytes(files.certs.dir().toString().getBytes(StandardCharsets.UTF_8)) + "/w/ns/"
                + namespace;
    }

    @Test
    @Tag("long")
    void i1_aGatewayThatWasCutOffAndMustReload_servesOnlyTheNewNamespace() throws Exception {
        Semaphore traffic = new Semaphore(1);
        String shortLease = "--cluster-lease-ttl=5s";
        try (EtcdProcess etcd = EtcdProcess.start(dir, 1);
                Relay relay = new Relay(etcd.addresses().getFirst().port(), () -> {
                    traffic.acquire();
                    traffic.release();
                });
                InProcessGateway a = gateway("a")
                        .options(shortLease, "--etcd-endpoints=" + etcd.endpoints())
                        .start();
                InProcessGateway b = gateway("b")
                        .certs(a.certs())
                        .options(shortLease, "--etcd-endpoints=" + relay.target())
                        .start();
                Tenant first = new Tenant(b, "shop")) {
            DeletionAdmin admin = DeletionAdmin.signIn(a);
            DeletionAdmin atB = follow(admin, b);
            traffic.acquire();
            Tenant second;
            try {
                admin.delete("shop");
                second = new Tenant(a, "shop");
                String revision = new ObjectMapper()
                        .readTree(etcd.ctl("get", "x", "-w", "json"))
                        .at("/header/revision")
                        .asString();
                etcd.ctl("compact", revision);
                relay.closeConnections();
            } finally {
                traffic.release();
            }
            try (second) {
                first.awaitDisconnected();
                await().ignoreExceptions().until(() -> {
                    try (MemberChannel node = second.credentials.connect(b)) {
                        return heartbeat(node, 3, 11).getStatus().equals("acknowledged");
                    }
                });
                b.awaitLogged("reloading the registry");
                first.assertLockedOut(b);
                ApiClient user = atB.api().withNewToken("new", "viewer", "shop");
                String oldSerial =
                        first.credentials.certificate().getSerialNumber().toString(16);
                assertThat(atB.api().ok("GET /audit").toString()).contains(oldSerial);
                assertThat(user.ok("GET /audit").toString()).doesNotContain(oldSerial);
            }
        }
    }
}
