package io.rollcall.systemtests.cluster;

import static io.rollcall.systemtests.cluster.GatewayPair.first;
import static io.rollcall.systemtests.cluster.GatewayPair.second;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.NodeCredentials;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.NodeSession;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets the tokens of real clients expire in real time, and checks that the gateway reports the cause. */
@Tag("long")
class ExpiredTokensIT {
    private static final String[] TIMING = {"--heartbeat-interval=1s", "--suspect-after=4s", "--node-timeout=8s"};

    @TempDir
    private Path dir;

    @Test
    void aStandaloneGateway_reportsTheExpiredTokens() throws Exception {
        try (InProcessGateway gateway = GatewayBuilder.in(dir).options(TIMING).start()) {
            letTokensExpire(gateway, gateway.consolePassword());
        }
    }

    @Test
    void aStandby_reportsTheExpiredTokensOfItsNodes() throws Exception {
        try (InProcessGateway owner =
                        first(dir, TIMING).options("--peer-port=0").start();
                InProcessGateway standby =
                        second(owner, dir, TIMING).options("--peer-port=0").start()) {
            letTokensExpire(standby, owner.consolePassword());
            assertThat(standby.ownedSlots()).isZero();
            assertThat(ConsoleHttp.scrape(standby)).contains("setting=\"peer-certificate\"", "setting=\"peer-ca\"");
        }
    }

    /** Node 1 streams its heartbeats, node 2 is a legacy client, and node 3 renews its token in time. */
    @SuppressWarnings("try") // The clients only have to keep sending heartbeats.
    private static void letTokensExpire(InProcessGateway gateway, String password) throws Exception {
        DevNamespace alpha = gateway.certs().namespace("alpha");
        ConsoleHttp admin = new ConsoleHttp(gateway);
        admin.signIn("admin", password);
        // The gateway and the clients tolerate 30 s of clock skew, so these tokens work for another 20 s.
        Instant expiry = Instant.now().minusSeconds(10);
        writeToken(alpha, 1, expiry);
        writeToken(alpha, 3, expiry);
        String overdue = "rollcall_node_credentials_expiring{credential=\"token\",namespace=\"alpha\"}";
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try (GatewayClient streaming = client(gateway, 1);
                NodeSession _ = streaming.register(NodeDescription.of("10.0.0.1", 5000));
                LegacyNode _ = new LegacyNode(
                        new MemberChannel(gateway, alpha.node(2).credential(), token(alpha, 2, expiry)),
                        2,
                        new ReplyRecorder(),
                        Duration.ofSeconds(1),
                        timer)) {
            try (GatewayClient renewing = client(gateway, 3);
                    NodeSession _ = renewing.register(NodeDescription.of("10.0.0.3", 5000))) {
                awaitMetric(gateway, overdue + " 3.0");
                writeToken(alpha, 3, Instant.now().plus(Duration.ofMinutes(10)));
                awaitMetric(gateway, overdue + " 2.0");
                gateway.awaitLogged("overdue for renewal");

                for (int node = 1; node <= 2; node++) {
                    String path = "/api/v1/namespaces/alpha/nodes/" + node;
                    await().pollInterval(Duration.ofSeconds(1))
                            .untilAsserted(() -> assertThat(admin.page(path))
                                    .contains("\"state\":\"failed\"", "\"likely_cause\":\"TOKEN_EXPIRED\""));
                }
                gateway.awaitLogged("failed; likely cause: token expired");
                assertThat(admin.page("/api/v1/namespaces/alpha/nodes/3")).contains("\"state\":\"ready\"");
            }
        } finally {
            timer.shutdownNow();
        }
    }

    private static void awaitMetric(InProcessGateway gateway, String line) {
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).contains(line));
    }

    private static GatewayClient client(InProcessGateway gateway, int node) {
        return GatewayClient.builder()
                .target(gateway.target())
                .credentials(NodeCredentials.fromDirectory(
                        gateway.certs().namespace("alpha").nodeDirectory(node)))
                .build();
    }

    private static void writeToken(DevNamespace namespace, int node, Instant expiry) throws Exception {
        TenantFiles.write(namespace.nodeDirectory(node).resolve("token.jwt"), token(namespace, node, expiry));
    }

    private static String token(DevNamespace namespace, int node, Instant expiry) {
        return namespace
                .tokens()
                .token(namespace
                        .tokens()
                        .specFor(namespace.node(node).credential().certificate())
                        .issuedAt(expiry.minus(Duration.ofMinutes(10)))
                        .expiresAt(expiry));
    }
}
