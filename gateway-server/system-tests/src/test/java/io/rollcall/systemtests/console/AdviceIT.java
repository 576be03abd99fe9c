package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.Credential;
import io.rollcall.server.base.config.NamespaceKey;
import io.rollcall.server.base.config.NamespaceSettings;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.EnrollingGateway;
import io.rollcall.systemtests.harness.EnrollmentClient;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks nodes out of a real gateway in different ways, and checks that the console's advice matches each cause. */
@Tag("e2e")
class AdviceIT {
    @Test
    @SuppressWarnings("try") // The clients only have to stay connected.
    void theAdvice_followsTheCause(@TempDir Path dir) throws Exception {
        TenantFiles files = new TenantFiles(dir);
        try (InProcessGateway gateway = files.gateway(dir)
                        .options("--suspect-after", "10m", "--node-timeout", "10m", "--quota-nodes", "4")
                        .start();
                LongLivedClient _ = new LongLivedClient(gateway, files.alpha.node(1), 1);
                LongLivedClient _ = new LongLivedClient(gateway, files.alpha.node(2), 2);
                LongLivedClient _ = new LongLivedClient(gateway, files.alpha.node(3), 3);
                LongLivedClient _ = new LongLivedClient(gateway, files.alpha.node(4), 4);
                LongLivedClient _ = new LongLivedClient(gateway, files.beta.node(1), 1);
                MemberChannel overQuota = NodeCalls.node(gateway, 5)) {
            ConsoleHttp admin = signIn(gateway);

            assertThatThrownBy(() -> NodeCalls.register(overQuota, 5, 55)).isInstanceOf(StatusRuntimeException.class);
            awaitAdvice(admin, "alpha", 5, "rollcall namespace configure alpha --set quota-nodes=N");

            submit(admin, "/namespaces/alpha/evict-nodes?node=3", Map.of());
            awaitAdvice(admin, "alpha", 3, "the node has left or was evicted", "restart the node");

            String serial = files.alpha
                    .node(2)
                    .credential()
                    .certificate()
                    .getSerialNumber()
                    .toString(16);
            submit(admin, "/certificates/block", Map.of("member", "alpha/node/2", "serial", serial));
            awaitAdvice(admin, "alpha", 2, "blocked by an administrator", "unblock the certificate");
            submit(admin, "/certificates/unblock?member=alpha/node/2&serial=" + serial, Map.of());
            assertThat(admin.page("/connect?namespace=alpha&node=2")).doesNotContain("unblock");

            TenantFiles.write(
                    files.crl,
                    TestCrls.of(
                            files.alpha.issuer(),
                            files.alpha.node(1).credential().certificate()));
            TenantFiles.write(files.jwks, TenantFiles.EMPTY_KEY_SET);
            TenantFiles.write(
                    files.betaBundle,
                    TenantFiles.newAuthority("beta").credential().certificatePem());
            gateway.sendSighup();
            awaitAdvice(admin, "alpha", 1, "revoked by a CRL", "issue a new certificate from a CA that is not revoked");
            awaitAdvice(admin, "alpha", 4, "signed with a key in the current JWKS");
            awaitAdvice(admin, "beta", 1, "CERTIFICATE_UNTRUSTED", "issue a certificate from a CA in the");

            gateway.elapse(Duration.ofMinutes(11));
            await().untilAsserted(() -> assertThat(admin.page("/namespaces/beta"))
                    .contains(
                            "0 of 1 ready",
                            "node 1 stopped sending heartbeats; likely cause: certificate untrusted",
                            "issue a certificate from a CA in the")
                    .doesNotContain("restart the", "start a node"));
            awaitAdvice(admin, "beta", 1, "issue a certificate from a CA in the");
        }
    }

    @Test
    void i1_aFailedHandshake_isMarked_andHidesNoVerifiedRefusal(@TempDir Path dir) throws Exception {
        try (InProcessGateway gateway = InProcessGateway.start(dir);
                MemberChannel genuine = NodeCalls.node(gateway, 1)) {
            ConsoleHttp admin = signIn(gateway);
            DevNamespace alpha = gateway.certs().namespace("alpha");
            Credential forged = TenantFiles.newAuthority("impostor").certificate(alpha.nodeSpec(1));
            Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
            Credential early =
                    alpha.issuer().certificate(alpha.nodeSpec(1).validity(tomorrow, tomorrow.plusSeconds(60)));
            String api = "/api/v1/namespaces/alpha/nodes/1/joining";

            refuse(new MemberChannel(gateway, forged, null), 1);
            await().untilAsserted(() -> assertThat(admin.page(api))
                    .contains("CERTIFICATE_UNTRUSTED", "trust bundle", "\"address\":\"\",\"verified\":false")
                    .doesNotContain("impostor"));
            assertThat(admin.page(api.replace("alpha", "beta")))
                    .contains("waiting")
                    .doesNotContain("failed");

            refuse(new MemberChannel(gateway, early, null), 1);
            awaitAdvice(admin, "alpha", 1, "CERTIFICATE_NOT_YET_VALID", "check the clocks", "Unverified");

            refuse(new MemberChannel(gateway, alpha.node(1).credential(), null), 1);
            refuse(new MemberChannel(gateway, forged, null), 1);
            await().untilAsserted(() -> assertThat(admin.page("/api/v1/security"))
                    .containsPattern("CERTIFICATE_UNTRUSTED\",\"count\":[2-9]"));
            assertThat(admin.page(api)).contains("TOKEN_MISSING", "\"verified\":true");

            NodeCalls.listed(genuine);
            assertThat(admin.page(api)).contains("done").doesNotContain("failed");
            NodeCalls.register(genuine, 1, 1);
            refuse(new MemberChannel(gateway, alpha.node(1).credential(), null), 1);
            awaitAdvice(admin, "alpha", 1, "TOKEN_MISSING");
            gateway.elapse(Duration.ofMinutes(1));
            NodeCalls.heartbeat(genuine, 1, 1);
            gateway.elapse(Duration.ofMinutes(3));
            awaitAdvice(admin, "alpha", 1, "stopped sending heartbeats");
            awaitPage(admin, "/connect?namespace=alpha&node=1", "check that the node is running");
            awaitPage(admin, "/namespaces/alpha/nodes/1", "check the machine and its network path");
        }
    }

    @Test
    void theAdviceForAnEnrolledNode_followsItsIdentity(@TempDir Path dir) throws Exception {
        try (EnrollingGateway enrolling = EnrollingGateway.start(GatewayBuilder.in(dir))) {
            InProcessGateway gateway = enrolling.gateway();
            ConsoleHttp admin = signIn(gateway);
            String name = enrolling.newNamespace(
                    NamespaceSettings.NONE.with(NamespaceKey.CREDENTIAL_LIFETIME, Duration.ofMinutes(5)));
            String page = "/namespaces/" + name + "/nodes/7";
            EnrollmentClient.Reply old = new EnrollmentClient(name).enroll(gateway, enrolling.token(name, "node/7"));
            try (MemberChannel channel = old.connect(gateway)) {
                NodeCalls.register(channel, 7, 1);
                gateway.elapse(Duration.ofSeconds(1));
                NodeCalls.heartbeat(channel, 7, 1);
            }
            awaitPage(admin, "/api/v1" + page + "/joining", "\"connected\":true");

            EnrollmentClient node = new EnrollmentClient(name);
            EnrollmentClient.Reply current = node.enroll(gateway, enrolling.token(name, "node/7"));
            awaitPage(admin, "/api/v1" + page + "/joining", "\"connected\":false");
            refuse(old.connect(gateway), 7);
            awaitPage(admin, page, "has enrolled another key", "stop the client that has the old key");

            node.enroll(gateway, enrolling.token(name, "node/8"));
            awaitPage(admin, page, "KEY_IN_USE", "an empty credentials directory");
            node.renew(gateway, "node/7");
            assertThat(admin.page(page)).contains("Node 7").doesNotContain("h-problem");

            submit(admin, "/namespaces/" + name + "/revoke-nodes?node=7", Map.of());
            awaitPage(admin, page, "admin revoked the node: a test", "Remove…", "node remove " + name + " 7<");
            submit(admin, "/namespaces/" + name + "/remove-nodes?node=7", Map.of());
            refuse(current.connect(gateway), 7);
            awaitPage(admin, page, "an administrator has revoked the key");
            refuse(old.connect(gateway), 7);
            awaitPage(admin, page, "KEY_SUPERSEDED");

            EnrollmentClient.Reply removed =
                    new EnrollmentClient(name).enroll(gateway, enrolling.token(name, "node/7"));
            submit(admin, "/namespaces/" + name + "/remove-nodes?node=7", Map.of());
            refuse(removed.connect(gateway), 7);
            awaitPage(admin, page, "the identity was removed", "join-token create " + name + " --node-id 7");

            EnrollmentClient.Reply expired =
                    new EnrollmentClient(name).enroll(gateway, enrolling.token(name, "node/7"));
            gateway.elapse(Duration.ofMinutes(7));
            refuse(expired.connect(gateway), 7);
            awaitPage(admin, page, "CERTIFICATE_EXPIRED", "rollcall enroll --keep");
        }
    }

    private static ConsoleHttp signIn(InProcessGateway gateway) throws Exception {
        ConsoleHttp admin = new ConsoleHttp(gateway);
        admin.signIn("admin", gateway.consolePassword());
        return admin;
    }

    /** Causes a refusal, whose reason the test then reads in the console. */
    static void refuse(MemberChannel channel, int node) throws InterruptedException {
        try (channel) {
            assertThatThrownBy(() -> NodeCalls.register(channel, node, 2)).isInstanceOf(StatusRuntimeException.class);
        }
    }

    private static void awaitPage(ConsoleHttp user, String path, String... content) {
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(user.page(path)).contains(content));
    }

    private static void submit(ConsoleHttp user, String path, Map<String, String> fields) throws Exception {
        Map<String, String> form = new HashMap<>(fields);
        form.put("reason", "a test");
        assertThat(user.submit(path, form).statusCode()).isEqualTo(303);
    }

    private static void awaitAdvice(ConsoleHttp user, String namespace, int node, String... advice) {
        for (String path : List.of("/connect?namespace=%s&node=%s", "/namespaces/%s/nodes/%s")) {
            await().pollDelay(Duration.ZERO)
                    .untilAsserted(() -> assertThat(user.page(path.formatted(namespace, node)))
                            .contains(advice)
                            .doesNotContain("is connected</a>", "you restart"));
        }
    }
}
