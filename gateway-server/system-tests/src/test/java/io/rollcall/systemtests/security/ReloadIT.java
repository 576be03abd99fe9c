package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.rpc.RetryInfo;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.rollcall.devcerts.DevCredentials;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.StatsCalls;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.systemtests.harness.TlsClient;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.RegisterNodeRequest;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/**
 * Tests reloading the configuration, certificates and trust files of a running gateway. The gateway must apply valid
 * changes. It must reject invalid changes and raise an alarm (I3). All tests share one gateway. Nodes in two namespaces
 * keep their streams open during all the tests, and must never be affected.
 */
@Timeout(120)
@Tag("e2e")
class ReloadIT {
    @TempDir
    private static Path dir;

    private static TenantFiles files;
    private static InProcessGateway gateway;
    private static ConsoleHttp console;
    private static AuditLines audit;
    private static BigInteger firstSerial;
    private static final List<LongLivedClient> clients = new ArrayList<>();

    private int logLinesBefore;
    private int auditLinesBefore;

    @BeforeAll
    static void start() throws Exception {
        files = new TenantFiles(dir);
        firstSerial = files.certs.server().certificate().getSerialNumber();
        gateway = files.gateway(dir).options("--node-timeout", "1h").start();
        console = new ConsoleHttp(gateway);
        assertThat(console.signIn("admin", gateway.consolePassword())).isEqualTo(303);
        audit = new AuditLines(gateway.dataDir());
        clients.add(new LongLivedClient(gateway, files.alpha.node(1), 1));
        clients.add(new LongLivedClient(gateway, files.alpha.node(2), 2));
        clients.add(new LongLivedClient(gateway, files.beta.node(1), 1));
    }

    @AfterAll
    static void stop() throws Exception {
        for (LongLivedClient client : clients) {
            client.close();
        }
        gateway.close();
    }

    @BeforeEach
    void rememberLogPositions() {
        logLinesBefore = gateway.log().size();
        auditLinesBefore = audit.all().size();
    }

    @AfterEach
    void restoreFilesAndAssertClientsUnaffected() throws Exception {
        files.restore();
        sighupAndAwaitReload();
        // sighupAndAwaitReload() can return too early, because it may see audit events from a periodic reload that
        // began before the SIGHUP. Wait until the alarms have actually cleared.
        await().untilAsserted(
                        () -> assertThat(ConsoleHttp.scrape(gateway)).doesNotContainPattern(ConsoleHttp.ACTIVE_ALARM));
        assertUndisturbed();
    }

    private static void assertUndisturbed() throws InterruptedException {
        for (LongLivedClient client : clients) {
            client.assertStillConnected();
        }
    }

    /**
     * Sends SIGHUP and waits until the audit log shows that all files were reloaded. A reload triggered by SIGHUP is
     * audited even if nothing changed.
     */
    private static void sighupAndAwaitReload() throws Exception {
        int before = audit.all().size();
        gateway.sendSighup();
        await().until(() -> reloadedSince(before)
                .containsAll(List.of("configuration ", "certificate ", "trust_policy alpha", "trust_policy beta")));
    }

    private static Set<String> reloadedSince(int before) {
        return auditedSince(before).stream()
                .filter(line -> line.path("event").asString().equals("configuration"))
                .map(line -> line.path("type").asString() + " "
                        + line.path("namespace").asString())
                .collect(Collectors.toSet());
    }

    private static List<JsonNode> auditedSince(int before) {
        List<JsonNode> all = audit.all();
        return all.subList(before, all.size());
    }

    /** Returns the lines that the gateway has logged during the current test. */
    private List<String> logged() {
        List<String> lines = List.copyOf(gateway.log()); // Copy the list, because the gateway keeps logging.
        return lines.subList(logLinesBefore, lines.size());
    }

    private void awaitLogged(String text) {
        await("'" + text + "'").until(() -> logged().stream().anyMatch(line -> line.contains(text)));
    }

    /** Returns the serial numbers of the certificates that the node port and the console present to new connections. */
    private static List<BigInteger> presentedSerials() throws Exception {
        String pem = new TlsClient(gateway.port(), "-tls1_3").serverCertificate();
        var nodePortCertificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
        return List.of(
                nodePortCertificate.getSerialNumber(),
                ConsoleHttp.certificate(gateway).getSerialNumber());
    }

    /** Makes a call on a new connection. Returns the error, or an empty string if the call succeeds. */
    private static String refusal(DevCredentials credentials) throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, credentials.credential(), credentials.token())) {
            return StatsCalls.refusal(channel.channel());
        }
    }

    /**
     * Returns node credentials whose certificate is issued by the given CA instead of the namespace's CA. The token is
     * bound to that certificate.
     */
    private static DevCredentials issuedBy(CertificateAuthority authority, DevNamespace namespace, int node) {
        Credential credential = authority.certificate(namespace.nodeSpec(node));
        return new DevCredentials(
                credential, namespace.tokens().token(namespace.tokens().specFor(credential.certificate())));
    }

    private static String register(DevCredentials credentials, int node) throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, credentials.credential(), credentials.token())) {
            return GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(node)
                            .setIpAddress("10.0.0.1")
                            .setPort(5000)
                            .build())
                    .getStatus();
        }
    }

    private static void assertNodeQuotaExceeded(DevCredentials credentials, int node) {
        assertThatThrownBy(() -> register(credentials, node))
                .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
                    assertThat(LongLivedClient.reason(refused)).isEqualTo("RESOURCE_EXHAUSTED TOO_MANY_NODES");
                    assertThat(StatusProto.fromThrowable(refused).getDetailsList())
                            .as("the error includes a retry delay")
                            .anyMatch(detail -> detail.is(RetryInfo.class));
                });
    }

    /** An expected alarm: its type, its namespace (or "gateway") and a fragment of its message. */
    private record ExpectedAlarm(String type, String namespace, String message) {
        String metricLine() {
            return "rollcall_alarm{namespace=\"" + namespace + "\",type=\"" + type + "\"} 1.0";
        }
    }

    /** Waits until the alarm appears in the log, the metrics, the console and the audit log. */
    private void awaitAlarm(ExpectedAlarm alarm) throws Exception {
        await().untilAsserted(() -> assertThat(logged())
                .anySatisfy(line -> assertThat(line).contains(" WARN ", alarm.namespace + ": ", alarm.message)));
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).contains(alarm.metricLine()));
        assertThat(console.page("/")).contains(alarm.message);
        JsonNode refused = awaitAuditEvent(alarm, "refused");
        assertThat(refused.path("reason").asString()).isEqualTo("CONFIGURATION_INVALID");
        assertThat(refused.path("message").asString()).contains(alarm.message);
    }

    private void awaitAlarmCleared(ExpectedAlarm alarm) throws Exception {
        awaitLogged(alarm.namespace + ": alarm cleared");
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).doesNotContain(alarm.metricLine()));
        assertThat(console.page("/")).doesNotContain(alarm.message);
        awaitAuditEvent(alarm, "accepted");
    }

    private JsonNode awaitAuditEvent(ExpectedAlarm alarm, String outcome) {
        return audit.awaitAfter(
                auditLinesBefore,
                "configuration",
                line -> line.path("type").asString().equals(alarm.type)
                        && line.path("namespace").asString("gateway").equals(alarm.namespace)
                        && line.path("outcome").asString().equals(outcome));
    }

    @Test
    void aNewCertificate_isPresentedOnTheNodeAndConsolePorts_withoutARestart() throws Exception {
        Credential renewed =
                files.certs.serverIssuer().certificate(CertificateSpec.server("CN=Rollcall development gateway"));
        BigInteger serial = renewed.certificate().getSerialNumber();
        assertThat(presentedSerials()).containsExactly(firstSerial, firstSerial);

        files.renew(renewed);
        audit.awaitAfter(
                auditLinesBefore,
                "configuration",
                line -> line.path("type").asString().equals("certificate"));

        await().untilAsserted(() -> assertThat(presentedSerials()).containsExactly(serial, serial));
        assertThat(refusal(files.alpha.node(3))).isEmpty();
        assertThat(refusal(files.beta.node(3))).isEmpty();
    }

    /** Typical mistakes when certificates, keys or CRLs are replaced. */
    enum InvalidChange {
        CERTIFICATE_WITHOUT_ITS_KEY("certificate", "gateway", "does not belong to the certificate") {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                Credential other = files.certs.serverIssuer().certificate(CertificateSpec.server("CN=gateway"));
                TenantFiles.write(files.certificate, other.certificatePem());
            }
        },
        EXPIRED_CERTIFICATE("certificate", "gateway", "expired on") {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
                files.renew(files.certs
                        .serverIssuer()
                        .certificate(CertificateSpec.server("CN=gateway")
                                .validity(now.minus(2, ChronoUnit.DAYS), now.minus(1, ChronoUnit.DAYS))));
            }
        },
        SETTING_THAT_PREVENTS_THE_NEXT_START("configuration", "gateway", "missing-ca.pem cannot be read") {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                TenantFiles.write(
                        files.yaml,
                        "oidc-issuer: https://localhost:1\noidc-client-id: console\noidc-roles: ops=viewer\noidc-ca: missing-ca.pem\n"
                                + files.original(files.yaml));
            }
        },
        DAMAGED_BUNDLE("trust_policy", "alpha", "trust bundle of alpha: ") {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                String content = files.original(files.bundle);
                TenantFiles.write(files.bundle, content.substring(0, content.length() / 2));
            }
        },
        MISSING_JWKS("trust_policy", "alpha", "jwks.json cannot be read") {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                Files.delete(files.jwks);
            }
        },
        DAMAGED_REVOCATION_LIST("trust_policy", "alpha", "revocation list of alpha: ") {
            @Override
            void applyTo(TenantFiles files) throws Exception {
                String content = files.original(files.crl);
                TenantFiles.write(files.crl, content.substring(0, content.length() / 2));
            }
        };

        private final ExpectedAlarm alarm;

        InvalidChange(String type, String namespace, String message) {
            alarm = new ExpectedAlarm(type, namespace, message);
        }

        abstract void applyTo(TenantFiles files) throws Exception;
    }

    @ParameterizedTest
    @EnumSource
    void i3_anInvalidFile_keepsThePreviousOneActive_andRaisesAnAlarmUntilFixed(InvalidChange change) throws Exception {
        change.applyTo(files);
        awaitAlarm(change.alarm);
        assertThat(presentedSerials()).containsExactly(firstSerial, firstSerial);
        assertThat(refusal(files.alpha.node(3))).isEmpty();
        assertThat(refusal(files.beta.node(3))).isEmpty();
        assertUndisturbed();

        files.restore();
        sighupAndAwaitReload();
        awaitAlarmCleared(change.alarm);
    }

    @Test
    void i3_aNamespacesFiles_areAppliedAtomically_andIndependentlyOfOtherNamespaces() throws Exception {
        CertificateAuthority newAlphaCa = TenantFiles.newAuthority();
        CertificateAuthority newBetaCa = TenantFiles.newAuthority("beta");
        DevCredentials newAlphaNode = issuedBy(newAlphaCa, files.alpha, 4);
        DevCredentials newBetaNode = issuedBy(newBetaCa, files.beta, 4);
        assertThat(refusal(newBetaNode)).isNotEmpty();

        TenantFiles.write(files.jwks, "{\"keys\":[");
        TenantFiles.write(files.bundle, newAlphaCa.credential().certificatePem());
        TenantFiles.write(
                files.betaBundle,
                files.original(files.betaBundle) + newBetaCa.credential().certificatePem());

        awaitAlarm(new ExpectedAlarm("trust_policy", "alpha", "not a JWK set"));
        await().until(() -> refusal(newBetaNode).isEmpty());
        assertThat(refusal(files.beta.node(3))).isEmpty();
        assertThat(refusal(files.alpha.node(3))).isEmpty();
        assertThat(refusal(newAlphaNode)).isNotEmpty();
        assertThat(audit.awaitRefusalOf(newAlphaNode.credential().certificate()))
                .isEqualTo("CERTIFICATE_UNTRUSTED");
        assertUndisturbed();
    }

    @Test
    void onSighup_changesAreAppliedImmediately() throws Exception {
        CertificateAuthority secondCa = TenantFiles.newAuthority();
        DevCredentials newcomer = issuedBy(secondCa, files.alpha, 4);
        TenantFiles.write(
                files.bundle,
                files.original(files.bundle) + secondCa.credential().certificatePem());

        sighupAndAwaitReload();

        assertThat(refusal(newcomer)).isEmpty();
        awaitLogged("SIGHUP: reloading all files");
    }

    @Test
    void aChangedLogLevel_isAppliedOnReload() throws Exception {
        String sighupMessage = "SIGHUP: reloading all files";
        TenantFiles.write(files.yaml, "log-level: warn\n" + files.original(files.yaml));
        // This signal may not be logged either, because a periodic check can apply the new level first.
        sighupAndAwaitReload();

        logLinesBefore = gateway.log().size();
        sighupAndAwaitReload();
        assertThat(logged()).noneMatch(line -> line.contains(sighupMessage));

        TenantFiles.write(files.yaml, files.original(files.yaml));
        sighupAndAwaitReload();
        sighupAndAwaitReload();
        awaitLogged(sighupMessage);
    }

    @Test
    void aNewNamespace_isServed_withItsOwnQuotas() throws Exception {
        files.certs.issue(NodeRange.parse("gamma:1-2"));
        DevNamespace gamma = files.certs.namespace("gamma");
        assertThat(refusal(gamma.node(1))).isNotEmpty();

        TenantFiles.write(
                files.yaml,
                files.original(files.yaml) + """
                  gamma:
                    trust-bundle: gamma/ca.pem
                    jwks: gamma/jwks.json
                    issuer: %s
                    quota-nodes: 1
                """.formatted(gamma.name().issuer()));

        awaitLogged("reloaded the configuration file");
        await().until(() -> refusal(gamma.node(1)).isEmpty());
        try (LongLivedClient first = new LongLivedClient(gateway, gamma.node(1), 1)) {
            assertNodeQuotaExceeded(gamma.node(2), 2);
            first.assertStillConnected();
            assertThat(console.page("/namespaces")).contains("data-namespace=\"gamma\"");
            assertThat(ConsoleHttp.scrape(gateway)).contains("rollcall_nodes{namespace=\"gamma\",state=\"ready\"} 1.0");
        }
    }

    @Test
    void aChangedQuota_appliesToTheNextCall() throws Exception {
        TenantFiles.write(files.yaml, files.withAlphaSetting("quota-nodes: 1"));
        awaitImportOfAlpha();
        assertNodeQuotaExceeded(files.alpha.node(4), 4);
        assertThat(register(files.beta.node(4), 4)).isEqualTo("registered");

        rememberLogPositions();
        files.restore();
        awaitImportOfAlpha();
        assertThat(register(files.alpha.node(4), 4)).isEqualTo("registered");
    }

    /** A namespace's section is imported only after the reload of the configuration file has been logged. */
    private void awaitImportOfAlpha() {
        awaitLogged("reloaded the configuration file");
        await().until(() -> reloadedSince(auditLinesBefore).contains("trust_policy alpha"));
    }

    @Test
    void i3_anUnknownKey_changesNothing_andTheAlarmSuggestsTheNearestKey() throws Exception {
        TenantFiles.write(files.yaml, "quota-nods: 5\n" + files.withAlphaSetting("quota-nodes: 1"));
        ExpectedAlarm alarm = new ExpectedAlarm("configuration", "gateway", "quota-nods: unknown key; did you mean");
        awaitAlarm(alarm);
        awaitLogged("did you mean 'quota-nodes'?");
        assertThat(register(files.alpha.node(5), 5)).isEqualTo("registered");

        files.restore();
        awaitAlarmCleared(alarm);
    }
}
