package io.rollcall.systemtests.enrollment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.rollcall.server.testing.SharedEtcd;
import io.rollcall.systemtests.harness.AdminCli;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.WatchNodesRequest;
import io.rollcall.v1.WatchNodesResponse;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages a namespace's data in etcd while its nodes are connected (D3). */
@Tag("e2e")
class DamageWhileRunningIT {
    private static final String PREFIX = "/" + UUID.randomUUID() + "/";
    private static final String TRANSIENT = "UNAVAILABLE STORE_UNAVAILABLE";

    @TempDir
    static Path dir;

    private static EnrollingGateway gateway;
    private static AdminCli admin;

    @BeforeAll
    static void start() throws Exception {
        gateway = EnrollingGateway.start(GatewayBuilder.in(dir)
                .onEtcd()
                .options("--etcd-prefix=" + PREFIX, "--cluster-lease-ttl=60s", AdminCli.TOKEN_OPTION));
        admin = AdminCli.at(gateway.gateway());
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "c/NAMESPACE/{name}",
                "c/ENROLLED_IDENTITY/{name}/{id}/node/1",
                "c/ENROLLED_IDENTITY/{name}/{id}/node/9",
                "c/JOIN_TOKEN/{name}/{id}/other",
                "c/CERTIFICATE_BLOCK/{name}/node/3/1f",
                "c/MUTE/{name}",
                "w/ns/{name}"
            })
    void d3_aNode_getsATransientError_untilItsNamespaceIsDeleted(String key) throws Exception {
        String name = gateway.newNamespace();
        String id = gateway.admin().managed(name).orElseThrow().id();
        EnrollmentClient.Reply node = new EnrollmentClient(name).enroll(gateway.gateway(), gateway.token(name, 1));
        try (MemberChannel connected = node.connect(gateway.gateway())) {
            Iterator<WatchNodesResponse> watch = GatewayServiceGrpc.newBlockingStub(connected.channel())
                    .withDeadlineAfter(JvmSetup.TIMEOUT)
                    .watchNodes(WatchNodesRequest.getDefaultInstance());
            watch.next();

            damage(key.replace("{name}", name).replace("{id}", id));

            Throwable closure = catchThrowable(() -> watch.forEachRemaining(_ -> {}));
            assertThat(LongLivedClient.reason(closure)).isEqualTo(TRANSIENT);
            assertThat(StatsCalls.refusal(connected.channel())).isEqualTo(TRANSIENT);
            try (MemberChannel reconnected = node.connect(gateway.gateway())) {
                assertThat(StatsCalls.refusal(reconnected.channel())).isEqualTo(TRANSIENT);
            }

            admin.ok("namespace delete " + name + " --force --yes");
            await().untilAsserted(() -> assertThat(StatsCalls.refusal(connected.channel()))
                    .isIn("UNAUTHENTICATED CREDENTIAL_REVOKED", "UNAVAILABLE"));
        }
    }

    @Test
    void h3_theTenant_seesAnUnknownHealth_andAdviceThatDeletesNothing() throws Exception {
        String name = gateway.newNamespace();
        AdminCli tenant = viewerOf(name);
        AdminCli neighbor = viewerOf(gateway.newNamespace());

        damage("c/MUTE/" + name);

        await().untilAsserted(
                        () -> assertThat(tenant.ok("status").out()).contains("keep the namespace's nodes running"));
        assertThat(tenant.ok("status").out())
                .containsPattern(name + " +unknown +- ")
                .doesNotContain("delete");
        assertThat(tenant.ok("status --json").out().strip())
                .startsWith("{\"name\":\"" + name + "\",\"health\":\"unknown\"");
        assertThat(tenant.ok("namespace list").out()).containsPattern(name + " +damaged +unknown");
        assertThat(tenant.run("status --check").exitCode()).isEqualTo(6);
        for (String command : new String[] {"status ", "node list ", "namespace show ", "status --since 1h "}) {
            tenant.assertFails(command + name, 3, "The health of " + name + " is unknown");
            neighbor.assertFails(command + name, 5, "Namespace not found");
        }
        assertThat(neighbor.ok("status --check").out()).doesNotContain(name);
    }

    private static AdminCli viewerOf(String namespace) {
        Path file = dir.resolve(namespace + ".json");
        admin.ok("api-token create %1$s --namespace %1$s --role viewer --output %2$s".formatted(namespace, file));
        return new AdminCli(file);
    }

    private static void damage(String key) throws Exception {
        SharedEtcd.get().ctl("put", PREFIX + key, "no checksum");
    }
}
