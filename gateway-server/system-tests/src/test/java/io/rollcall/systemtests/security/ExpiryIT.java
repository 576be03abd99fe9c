package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.TokenSpec;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.testing.FakeJwksServer;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.TenantFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the expiry metrics, and each place in which a real gateway shows the likely cause of a failure. */
@Tag("e2e")
class ExpiryIT {
    private static final String CRL = "rollcall_crl_expiry_seconds{namespace=\"alpha\",setting=\"crl\"}";
    private static final String TOKEN = "{credential=\"token\",namespace=\"alpha\"}";

    @Test
    @SuppressWarnings("try") // The clients only have to stay connected.
    void expiringCredentials_areReported(@TempDir Path dir) throws Exception {
        TenantFiles files = new TenantFiles(dir);
        try (InProcessGateway gateway = files.gateway(dir)
                .options("--suspect-after=10s", "--node-timeout=60s")
                .start()) {
            ConsoleHttp admin = new ConsoleHttp(gateway);
            admin.signIn("admin", gateway.consolePassword());
            gateway.clock().freeze();
            Instant now = gateway.clock().instant();

            try (LongLivedClient _ = client(gateway, files.alpha, 1, now.minusSeconds(1));
                    LongLivedClient frozen = client(gateway, files.alpha, 3, now.plusSeconds(100));
                    LongLivedClient blocked = new LongLivedClient(gateway, files.alpha.node(2), 2)) {

                String metrics = ConsoleHttp.scrape(gateway);
                assertThat(value(metrics, "rollcall_node_credential_expiry_seconds" + TOKEN))
                        .isNegative();
                assertThat(value(metrics, "rollcall_node_credentials_expiring" + TOKEN))
                        .isOne();
                assertThat(value(metrics, "rollcall_certificate_expiry_seconds{setting=\"tls-certificate\"}"))
                        .isPositive();
                assertThat(value(metrics, "rollcall_alarm{namespace=\"gateway\",type=\"etcd_space\"}"))
                        .isZero();
                assertThat(value(metrics, CRL)).isPositive();
                assertThat(metrics)
                        .contains("rollcall_ca_expiry_seconds{ca=\""
                                + CertificateInfo.of(files.alpha.issuer().authority())
                                        .fingerprint()
                                        .substring(0, 16) + "\",namespace=\"alpha\",setting=\"trust-bundle\"}");

                String serial = files.alpha
                        .node(2)
                        .credential()
                        .certificate()
                        .getSerialNumber()
                        .toString(16);
                admin.submit(
                        "/certificates/block", Map.of("member", "alpha/node/2", "serial", serial, "reason", "a test"));
                blocked.closures().forEach(CompletableFuture::join);
                gateway.elapse(Duration.ofSeconds(61));
                // Node 3 has failed long before its token expires, but its streams are still open.
                gateway.clock().stepWallClock(Duration.ofSeconds(100));
                frozen.tokenStreamClosures().forEach(CompletableFuture::join);
            }
            assertCauses(gateway, admin);

            Duration untilCrlIsDue = Duration.ofSeconds((long) value(ConsoleHttp.scrape(gateway), CRL));
            gateway.clock().stepWallClock(untilCrlIsDue.minusSeconds(10));
            gateway.awaitLogged("crl expires on");
            gateway.clock().stepWallClock(Duration.ofSeconds(30));
            assertThat(value(ConsoleHttp.scrape(gateway), CRL)).isNegative();

            gateway.clock().stepWallClock(untilCrlIsDue.negated());
            TenantFiles.write(files.yaml, files.withoutAlpha());
            gateway.sendSighup();
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .doesNotContain("\"alpha\"")
                    .contains("namespace=\"beta\",setting=\"trust-bundle\""));
        }
    }

    @Test
    void theOptionalFiles_haveTheirOwnSeries(@TempDir Path dir) throws Exception {
        TenantFiles files = new TenantFiles(dir);
        Path peerCrl = Files.writeString(dir.resolve("peer-crl.pem"), TestCrls.of(files.certs.serverIssuer()));
        try (FakeJwksServer keyServer = serveKeysOfAlpha(files, dir);
                InProcessGateway gateway = files.gateway(dir)
                        .onEtcd()
                        .options(
                                "--peer-port=0",
                                "--peer-crl=" + peerCrl,
                                "--oidc-issuer=https://localhost:1",
                                "--oidc-ca=" + files.bundle)
                        .start()) {
            await().until(() -> !keyServer.requests().isEmpty());
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway))
                    .containsPattern("rollcall_ca_expiry_seconds.*\"alpha\",setting=\"jwks-ca\"} [1-9]")
                    .containsPattern("rollcall_ca_expiry_seconds.*\"gateway\",setting=\"oidc-ca\"} [1-9]")
                    .containsPattern("rollcall_crl_expiry_seconds.*\"gateway\",setting=\"peer-crl\"} [1-9]"));
        }
    }

    private static FakeJwksServer serveKeysOfAlpha(TenantFiles files, Path dir) throws Exception {
        CertificateAuthority authority = TenantFiles.newAuthority("keys");
        Path ca = Files.writeString(
                dir.resolve("keys-ca.pem"), authority.credential().certificatePem());
        FakeJwksServer server = new FakeJwksServer(authority.certificate(CertificateSpec.server("CN=keys")));
        server.serve(files.original(files.jwks));
        TenantFiles.write(
                files.yaml,
                files.original(files.yaml)
                        .replace("jwks: alpha/jwks.json", "jwks: " + server.url() + "\n    jwks-ca: " + ca));
        return server;
    }

    private static LongLivedClient client(
            InProcessGateway gateway, DevNamespace namespace, int node, Instant tokenExpiry) throws Exception {
        Credential credential = namespace.node(node).credential();
        TokenSpec token = namespace
                .tokens()
                .specFor(credential.certificate())
                .issuedAt(tokenExpiry.minusSeconds(600))
                .expiresAt(tokenExpiry);
        return new LongLivedClient(
                gateway, new DevCredentials(credential, namespace.tokens().token(token)), node);
    }

    private static void assertCauses(InProcessGateway gateway, ConsoleHttp admin) throws Exception {
        String failure = "1 failed; likely cause: token expired";
        assertThat(admin.page("/namespaces/alpha/nodes/1"))
                .contains("Likely cause: token expired", "issue a new token");
        assertThat(admin.page("/namespaces/alpha/nodes/2")).contains("Likely cause: certificate blocked");
        await().untilAsserted(() -> assertThat(admin.page("/api/v1/audit?namespace=alpha&node=3"))
                .contains("KeepAlive request from node 3"));
        assertThat(admin.page("/namespaces/alpha/nodes/3"))
                .contains("check the machine and its network path")
                .doesNotContainIgnoringCase("likely cause");
        assertThat(admin.page("/api/v1/namespaces/alpha/nodes/1")).contains("\"likely_cause\":\"TOKEN_EXPIRED\"");
        await().untilAsserted(() -> assertThat(admin.page("/namespaces/alpha"))
                .contains(
                        "node 1 stopped sending heartbeats; likely cause: token expired",
                        "node 2 stopped sending heartbeats; likely cause: certificate blocked",
                        "node 3 stopped sending heartbeats<",
                        "\"Likely cause\">token expired<"));
        new AuditLines(gateway.dataDir())
                .await("likely-cause", line -> line.path("message").asString().endsWith(failure));
        assertThat(admin.page("/events?namespace=alpha&node=1")).contains(failure);
        gateway.elapse(Duration.ofSeconds(10));
        gateway.awaitLogged("alpha: node " + failure);
    }

    private static double value(String metrics, String series) {
        Matcher line = Pattern.compile(Pattern.quote(series) + " (\\S+)").matcher(metrics);
        assertThat(line.find()).as(series).isTrue();
        return Double.parseDouble(line.group(1));
    }
}
