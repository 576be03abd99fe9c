package io.rollcall.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.NodeCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks nodes out of a real gateway in different ways, and checks that the console's advice matches each cause. */
class AdviceIT {
    @Test
    @SuppressWarnings("try") // The clients only have to stay connected.
    void theAdvice_followsTheCause(@TempDir Path dir) throws Exception {
        TenantFiles files = new TenantFiles(dir);
        try (InProcessGateway gateway = files.gateway(dir)
                        .options("--suspect-after", "10m", "--node-timeout", "10m")
                        .start();
                LongLivedClient revoked = new LongLivedClient(gateway, files.alpha.node(1), 1);
                LongLivedClient blocked = new LongLivedClient(gateway, files.alpha.node(2), 2);
                LongLivedClient removed = new LongLivedClient(gateway, files.alpha.node(3), 3);
                LongLivedClient retiredKey = new LongLivedClient(gateway, files.alpha.node(4), 4);
                LongLivedClient retiredCa = new LongLivedClient(gateway, files.beta.node(1), 1);
                MemberChannel overQuota = NodeCalls.node(gateway, 5)) {
            ConsoleHttp admin = new ConsoleHttp(gateway);
            admin.signIn("admin", gateway.consolePassword());

            submit(admin, "/namespaces/alpha/quotas/quota-nodes/change", Map.of("value", "4"));
            assertThatThrownBy(() -> NodeCalls.register(overQuota, 5, 55)).isInstanceOf(StatusRuntimeException.class);
            awaitAdvice(admin, "alpha", 5, "raise quota-nodes");

            submit(admin, "/namespaces/alpha/nodes/3/remove", Map.of());
            awaitAdvice(admin, "alpha", 3, "console/admin removed the node");

            String serial = files.alpha
                    .node(2)
                    .credential()
                    .certificate()
                    .getSerialNumber()
                    .toString(16);
            submit(admin, "/certificates/block", Map.of("member", "alpha/node/2", "serial", serial));
            awaitAdvice(admin, "alpha", 2, "admin blocked the node", "unblock the certificate");
            submit(admin, "/certificates/unblock?member=alpha/node/2&serial=" + serial, Map.of());
            assertThat(admin.page("/connect?namespace=alpha&node=2")).doesNotContain("unblock");

            TenantFiles.write(
                    files.crl,
                    files.alpha
                            .issuer()
                            .revocationList(files.alpha.node(1).credential().certificate()));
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
                    .contains("1 node failed", "refused the credentials of node 1 (CERTIFICATE_UNTRUSTED)")
                    .doesNotContain("restart the"));
            awaitAdvice(admin, "beta", 1, "issue a certificate from a CA in the");
        }
    }

    private static void submit(ConsoleHttp user, String path, Map<String, String> fields) throws Exception {
        Map<String, String> form = new HashMap<>(fields);
        form.put("reason", "a test");
        assertThat(user.submit(path, form).statusCode()).isEqualTo(303);
    }

    private static void awaitAdvice(ConsoleHttp user, String namespace, int node, String... advice) {
        for (String path : List.of("/connect?namespace=%s&node=%s", "/namespaces/%s/nodes/%s")) {
            await().pollDelay(Duration.ZERO).untilAsserted(() -> assertThat(user.page(path.formatted(namespace, node)))
                    .contains(advice)
                    .doesNotContain("is connected</a>", "you restart"));
        }
    }
}
