package io.rollcall.systemtests.enrollment;

import static io.rollcall.systemtests.harness.NodeCalls.heartbeat;
import static io.rollcall.systemtests.harness.NodeCalls.listed;
import static io.rollcall.systemtests.harness.NodeCalls.node;
import static io.rollcall.systemtests.harness.NodeCalls.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.store.backup.Backups;
import io.rollcall.server.tenant.identity.EnrollmentRestore;
import io.rollcall.systemtests.admin.ApiClient;
import io.rollcall.systemtests.api.AdsClient;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.BackupCommands;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deletes namespaces at a single gateway. */
@Tag("e2e")
class NamespaceDeletionIT {
    @TempDir
    private Path dir;

    @Test
    void i1_theNextUserOfADeletedName_inheritsNothing() throws Exception {
        deleteAndCreateAgain("sqlite");
    }

    private void deleteAndCreateAgain(String store) throws Exception {
        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                        .enrollment()
                        .options("--store", store)
                        .start();
                LongLivedClient neighbor = new LongLivedClient(
                        gateway, gateway.certs().namespace("beta").node(1), 1);
                Tenant first = new Tenant(gateway, "shop")) {
            DeletionAdmin admin = DeletionAdmin.signIn(gateway);
            ApiClient api = admin.api();
            ApiClient oldUser = api.withNewToken("old", "administrator", "shop");
            api.ok("POST /accounts", "{'user': 'anna', 'role': 'viewer', 'namespaces': ['shop', 'beta']}");

            api.ok("PATCH /namespaces/shop", "{'document': {'quota-nodes': '4711'}, 'reason': 'old secret'}");
            assertThat(oldUser.ok("GET /audit").toString()).contains("old secret");

            assertThat(oldUser.send("DELETE /namespaces/shop", "{'confirm': 'shop'}")
                            .status())
                    .isEqualTo(403);
            assertThat(api.send("DELETE /namespaces/shop", "{'confirm': 'shoq'}")
                            .status())
                    .isEqualTo(400);
            assertThat(submitForm(admin, "shop", "shoq")).isEqualTo(422);
            first.assertUndisturbed();
            assertThat(submitForm(admin, "shop", "shop")).isEqualTo(303);
            first.awaitDisconnected();

            assertThat(admin.tryDelete("shop").status()).isEqualTo(404);

            await("the metrics to disappear")
                    .until(() -> !ConsoleHttp.scrape(gateway).contains("\"shop\""));

            try (Tenant second = new Tenant(gateway, "shop")) {
                first.assertLockedOut(gateway);
                second.assertUndisturbed();
                neighbor.assertStillConnected();
                assertThat(oldUser.send("GET /namespaces/shop", "").status()).isEqualTo(404);
                assertThat(api.ok("GET /accounts").toString()).contains("beta").doesNotContain("shop");

                assertThat(api.ok("GET /namespaces/shop/quotas").toString()).doesNotContain("4711");
                assertThat(api.withNewToken("new", "viewer", "shop")
                                .ok("GET /audit")
                                .toString())
                        .contains("term 7")
                        .doesNotContain("old secret", "erased");
                assertThat(api.ok("GET /audit").toString()).contains("old secret", "delete-namespace", "erased");
            }
        }
    }

    @Test
    void i1_theNextUserOfAForgottenName_inheritsNothing_andStartsAtAHigherRevision() throws Exception {
        try (InProcessGateway gateway = GatewayBuilder.in(dir)
                .enrollment()
                .options("--audit-retention", "7d")
                .start()) {
            DeletionAdmin admin = DeletionAdmin.signIn(gateway);
            new Tenant(gateway, "shop").close();
            admin.api().ok("PATCH /namespaces/shop", "{'document': {'quota-nodes': '9'}, 'reason': 'old secret'}");
            long last =
                    admin.api().ok("GET /namespaces/shop").findValue("revision").asLong();
            admin.delete("shop");

            gateway.clock().stepWallClock(Duration.ofDays(8));
            gateway.forgetDeletedNames();

            try (Tenant second = new Tenant(gateway, "shop")) {
                second.assertUndisturbed();
                assertThat(admin.api()
                                .ok("GET /namespaces/shop")
                                .findValue("revision")
                                .asLong())
                        .isGreaterThan(2 * last + 1);
                assertThat(admin.api()
                                .withNewToken("new", "viewer", "shop")
                                .ok("GET /audit")
                                .toString())
                        .contains("term 7")
                        .doesNotContain("old secret", "erased");
            }
        }
    }

    /** With the memory store, the deletion record outlives the registry in which the namespace was erased. */
    @Test
    void withTheMemoryStore_aNameCanBeUsedAgain_alsoAfterARestart() throws Exception {
        deleteAndCreateAgain("memory");
        try (InProcessGateway gateway =
                GatewayBuilder.in(dir).enrollment().options("--store", "memory").start()) {
            assertThat(ConsoleHttp.scrape(gateway)).contains("rollcall_revision{namespace=\"shop\"}");
        }
    }

    private static int submitForm(DeletionAdmin admin, String name, String typed) throws Exception {
        return admin.console()
                .submit("/namespaces/" + name + "/delete", Map.of("confirm", typed, "reason", "a test"))
                .statusCode();
    }

    @Test
    @Tag("long")
    void d3_aDamagedNamespace_isNotServed_andAnInterruptedDeletionOfIt_resumes() throws Exception {
        TenantFiles files = new TenantFiles(dir);
        Supplier<GatewayBuilder> builder = () -> files.gateway(dir).enrollment().options("--store", "sqlite");
        DeletionAdmin admin;
        try (InProcessGateway gateway = builder.get().start();
                MemberChannel node = node(gateway, 1)) {
            admin = DeletionAdmin.signIn(gateway);
            register(node, 1, 11);
        }
        new AuditLines(dir.resolve("data")).tamper("UPDATE node SET checksum = 1");

        InterruptedErasure interruption = new InterruptedErasure(false);
        try (InProcessGateway gateway = builder.get().wrapStore(interruption).start();
                MemberChannel node = node(gateway, 1);
                LongLivedClient neighbor = new LongLivedClient(gateway, files.beta.node(1), 1)) {
            admin = admin.at(gateway);
            assertThatThrownBy(() -> listed(node)).hasMessageContainingAll("UNAVAILABLE", "damaged");
            assertThatThrownBy(() -> register(node, 1, 12)).hasMessageContainingAll("UNAVAILABLE", "damaged");
            assertThatThrownBy(() -> heartbeat(node, 1, 11)).hasMessageContaining("UNAVAILABLE");
            neighbor.assertStillConnected();
            assertThat(admin.console().page("/"))
                    .contains("its health is unknown", "nodes running")
                    .doesNotContain("namespace delete");
            assertThat(admin.unserved()).containsExactly("alpha damaged");
            assertThat(admin.tryDelete("alpha").message()).contains("the configuration file of this gateway");

            TenantFiles.write(files.yaml, files.withoutAlpha());
            gateway.sendSighup();
            gateway.awaitLogged("reloaded the configuration file");
            admin.startDeleting("alpha");
            interruption.awaitFailure();
        }
        files.restore();

        try (InProcessGateway gateway = builder.get().start();
                MemberChannel node = node(gateway, 3);
                AdsClient xds = new AdsClient(gateway, files.alpha.node(3))) {
            admin = admin.at(gateway);
            await().until(admin::unserved, List::isEmpty);
            assertThat(register(node, 3, 31).getIsBootstrap()).isTrue();
            await().until(() -> !ConsoleHttp.scrape(gateway).contains("alpha\",type=\"namespace_damaged"));

            ApiClient api = admin.api();
            api.ok("POST /certificates/block", "{'member': 'alpha/node/9', 'serial': '1F', 'reason': 'a test'}");
            api.ok("POST /certificates/block", "{'member': 'beta/node/9', 'serial': '1F', 'reason': 'a test'}");
            xds.reject(xds.subscribe(AdsClient.CLUSTERS).next(), "old secret");
            await().until(() -> api.ok("GET /namespaces/alpha").toString().contains("old secret"));

            TenantFiles.write(files.yaml, files.withoutAlpha());
            gateway.sendSighup();
            await().until(admin::unserved, List.of("alpha unconfigured")::equals);
            assertThat(admin.console().page("/namespaces")).contains("/namespaces/alpha/delete");
            assertThat(api.withNewToken("next", "viewer", "alpha")
                            .ok("GET /namespaces")
                            .get("unserved"))
                    .isEmpty();
            assertThatThrownBy(() -> new Tenant(gateway, "alpha")).hasMessageContaining("still has data");
            assertThatThrownBy(() -> new Tenant(gateway, "beta")).hasMessageContaining("configuration file");
            admin.delete("alpha");
            new Tenant(gateway, "alpha").close();
            assertThat(api.ok("GET /security").get("blocks").toString())
                    .contains("beta/")
                    .doesNotContain("alpha/");
            assertThat(api.ok("GET /namespaces/alpha").toString()).doesNotContain("old secret");
        }
    }

    @Test
    @Tag("long")
    void aDeletionThatIsInterruptedAfterTheErasure_resumes_andABackupResumesItToo() throws Exception {
        Supplier<GatewayBuilder> builder =
                () -> GatewayBuilder.in(dir).enrollment().options("--store", "sqlite");
        Backups backups = Backups.of(dir.resolve("data"), Clock.systemUTC(), new SecureRandom());
        InterruptedErasure interruption = new InterruptedErasure(true);
        ApiClient oldUser;
        try (InProcessGateway gateway = builder.get().wrapStore(interruption).start();
                Tenant first = new Tenant(gateway, "shop")) {
            DeletionAdmin admin = DeletionAdmin.signIn(gateway);
            oldUser = admin.api().withNewToken("old", "viewer", "shop");
            admin.startDeleting("shop");
            interruption.awaitFailure();
            first.awaitDisconnected();
            backups.backUp(dir.resolve("during"));
        }
        for (int round = 0; round < 2; round++) {
            try (InProcessGateway gateway = builder.get().start();
                    Tenant second = new Tenant(gateway, "shop")) {
                second.assertUndisturbed();
                ApiClient old = new ApiClient(ConsoleHttp.client(gateway), gateway.consoleUrl(), oldUser.token());
                assertThat(old.send("GET /namespaces/shop", "").status()).isEqualTo(404);
            }
            Files.move(dir.resolve("data"), dir.resolve("old-data" + round));
            backups.restore(dir.resolve("during"), new EnrollmentRestore(null, false));
        }
    }

    @Test
    void i1_aTenantThatARestoreBringsBack_cannotReadTheEventsOfItsSuccessor() throws Exception {
        // Only with etcd does a gateway keep its audit log after a restore.
        GatewayBuilder builder = GatewayBuilder.in(dir).enrollment().onEtcd();
        DeletionAdmin admin;
        try (InProcessGateway gateway = builder.start()) {
            admin = DeletionAdmin.signIn(gateway);
            new Tenant(gateway, "shop").close();
            runWithBackupFile("backup", builder);
            admin.delete("shop");
            new Tenant(gateway, "shop").close();
            admin.api().ok("PATCH /namespaces/shop", "{'document': {'quota-nodes': '9'}, 'reason': 'a secret'}");
        }

        runWithBackupFile("restore", builder.options("--etcd-prefix=/" + UUID.randomUUID() + "/"));

        try (InProcessGateway gateway = builder.start()) {
            ApiClient api = admin.at(gateway).api();
            ApiClient tenant = api.withNewToken("restored", "viewer", "shop");
            api.ok("PATCH /namespaces/shop", "{'document': {'quota-nodes': '8'}, 'reason': 'restored'}");
            assertThat(tenant.ok("GET /namespaces/shop/nodes").get("nodes")).hasSize(1);
            assertThat(tenant.ok("GET /audit").toString()).contains("restored").doesNotContain("a secret");
            assertThat(api.ok("GET /audit").toString()).contains("a secret");
        }
    }

    private void runWithBackupFile(String command, GatewayBuilder gateway) {
        BackupCommands.run(0, gateway, command, dir.resolve("backup.zip").toString());
    }
}
