package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.rpc.RetryInfo;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.rollcall.devcerts.CertificateIssuer;
import io.rollcall.devcerts.CertificateSpec;
import io.rollcall.devcerts.Credential;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.Member;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.Calling;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.LongLivedClient;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.Tenancy;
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
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Files change under one and the same gateway: what is good is taken, what is bad is not and raises an alarm (I3); and
 * whatever changes, the members of both tenants who keep their streams open from the first test to the last do not
 * notice.
 *
 * <p>Planted bugs: a certificate whose key is not asked after; a certificate that browsers are not shown; a bundle
 * taken without its damaged token keys; refused material that is not on record; quotas, or the log level, of a changed
 * configuration that nobody is told of.
 */
@Timeout(120)
class ReloadIT {
    @TempDir
    private static Path dir;

    private static Tenancy files;
    private static InProcessGateway gateway;
    private static ConsoleHttp console;
    private static AuditLines audit;
    private static BigInteger firstSerial;
    private static final List<LongLivedClient> clients = new ArrayList<>();

    private int printedBefore;
    private int recordedBefore;

    @BeforeAll
    static void start() throws Exception {
        files = new Tenancy(dir);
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
    void onlyWhatComesNow_counts() {
        printedBefore = gateway.log().size();
        recordedBefore = audit.all().size();
    }

    @AfterEach
    void nobodyWasDisturbed_andEverythingIsAsBefore() throws Exception {
        files.putBack();
        hangUp();
        // A line of the look before may have come after the hang-up; what that look found is over a moment later.
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).doesNotContain("rollcall_alarm{"));
        assertUndisturbed();
    }

    private static void assertUndisturbed() throws InterruptedException {
        for (LongLivedClient client : clients) {
            client.assertUndisturbed();
        }
    }

    /** SIGHUP; returns when everything was read: each of them leaves a line, changed or not. */
    private static void hangUp() throws Exception {
        int before = audit.all().size();
        gateway.hangUp();
        await().until(() -> recordedSince(before).stream()
                .filter(line -> line.path("event").asText().equals("configuration"))
                .map(line -> line.path("what").asText() + " "
                        + line.path("namespace").asText())
                .collect(Collectors.toSet())
                .containsAll(List.of("configuration ", "certificate ", "trust_policy alpha", "trust_policy beta")));
    }

    private static List<JsonNode> recordedSince(int before) {
        List<JsonNode> all = audit.all();
        return all.subList(before, all.size());
    }

    /** What the gateway logged in this test. */
    private List<String> printed() {
        List<String> lines = List.copyOf(gateway.log()); // it goes on printing
        return lines.subList(printedBefore, lines.size());
    }

    private void awaitPrinted(String what) {
        await("'" + what + "'").until(() -> printed().stream().anyMatch(line -> line.contains(what)));
    }

    /** By whom new connections see themselves served: nodes, and then browsers. */
    private static List<BigInteger> shown() throws Exception {
        String pem = new TlsClient(gateway.port(), "-tls1_3").serverCertificate();
        var toNodes = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
        return List.of(
                toNodes.getSerialNumber(), ConsoleHttp.certificate(gateway).getSerialNumber());
    }

    /** Empty: a new connection of this member works. */
    private static String refusal(Member member) throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, member.credential(), member.token())) {
            return Calling.refusal(channel.channel());
        }
    }

    /** A node's certificate by another CA than its namespace's usual one, and a token that belongs to it. */
    private static Member vouchedForBy(CertificateIssuer authority, DevNamespace namespace, int node) {
        Credential credential = authority.certificate(namespace.nodeSpec(node));
        return new Member(
                credential, namespace.tokens().token(namespace.tokens().specFor(credential.certificate())));
    }

    private static String register(Member member, int node) throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, member.credential(), member.token())) {
            return GatewayServiceGrpc.newBlockingStub(channel.channel())
                    .registerNode(RegisterNodeRequest.newBuilder()
                            .setNodeId(node)
                            .setIpAddress("10.0.0.1")
                            .setPort(5000)
                            .build())
                    .getStatus();
        }
    }

    private static void assertOneNodeTooMany(Member member, int node) {
        assertThatThrownBy(() -> register(member, node))
                .isInstanceOfSatisfying(StatusRuntimeException.class, refused -> {
                    assertThat(LongLivedClient.reason(refused)).isEqualTo("RESOURCE_EXHAUSTED TOO_MANY_NODES");
                    assertThat(StatusProto.fromThrowable(refused).getDetailsList())
                            .as("says when to try again")
                            .anyMatch(detail -> detail.is(RetryInfo.class));
                });
    }

    /** An alarm, by its words. */
    private record Expected(String matter, String whose, String complaint) {
        String inMetrics() {
            return "rollcall_alarm{matter=\"" + matter + "\",namespace=\"" + whose + "\"} 1.0";
        }
    }

    /** Waits for the alarm; everybody is to learn of it: who reads the log, metrics, the console, the record. */
    private void awaitAlarm(Expected alarm) throws Exception {
        await().untilAsserted(() -> assertThat(printed())
                .anySatisfy(line -> assertThat(line).contains(" WARN ", alarm.whose + ": ", alarm.complaint)));
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).contains(alarm.inMetrics()));
        assertThat(console.page("/")).contains(alarm.complaint);
        JsonNode refused = awaitRecord(alarm, "refused");
        assertThat(refused.path("reason").asText()).isEqualTo("BAD_MATERIAL");
        assertThat(refused.path("message").asText()).contains(alarm.complaint);
    }

    private void awaitAllClear(Expected alarm) throws Exception {
        awaitPrinted(alarm.whose + ": all is well again");
        await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(gateway)).doesNotContain(alarm.inMetrics()));
        assertThat(console.page("/")).doesNotContain(alarm.complaint);
        var unused = awaitRecord(alarm, "accepted");
    }

    private JsonNode awaitRecord(Expected alarm, String outcome) {
        return audit.await(
                "configuration",
                line -> line.path("seq").asInt() > recordedBefore
                        && line.path("what").asText().equals(alarm.matter)
                        && line.path("namespace").asText("gateway").equals(alarm.whose)
                        && line.path("outcome").asText().equals(outcome));
    }

    @Test
    void aNewCertificate_isShownToNewConnections_ofNodesAndBrowsers_withoutARestart() throws Exception {
        Credential renewed =
                files.certs.serverIssuer().certificate(CertificateSpec.server("CN=Rollcall development gateway"));
        BigInteger serial = renewed.certificate().getSerialNumber();
        assertThat(shown()).containsExactly(firstSerial, firstSerial);

        files.renew(renewed);
        audit.await(
                "configuration",
                line -> line.path("seq").asInt() > recordedBefore
                        && line.path("what").asText().equals("certificate"));

        await().untilAsserted(() -> assertThat(shown()).containsExactly(serial, serial));
        assertThat(refusal(files.alpha.node(3))).isEmpty();
        assertThat(refusal(files.beta.node(3))).isEmpty();
    }

    /** Mistakes of those who renew things. */
    enum Bad {
        CERTIFICATE_WITHOUT_ITS_KEY("certificate", "gateway", "does not belong to the certificate") {
            @Override
            void in(Tenancy files) throws Exception {
                Credential other = files.certs.serverIssuer().certificate(CertificateSpec.server("CN=gateway"));
                Tenancy.write(files.certificate, other.certificatePem());
            }
        },
        EXPIRED_CERTIFICATE("certificate", "gateway", "expired on") {
            @Override
            void in(Tenancy files) throws Exception {
                Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
                files.renew(files.certs
                        .serverIssuer()
                        .certificate(CertificateSpec.server("CN=gateway")
                                .validity(now.minus(2, ChronoUnit.DAYS), now.minus(1, ChronoUnit.DAYS))));
            }
        },
        DAMAGED_BUNDLE("trust_policy", "alpha", "trust bundle of alpha: ") {
            @Override
            void in(Tenancy files) throws Exception {
                String whole = files.good(files.bundle);
                Tenancy.write(files.bundle, whole.substring(0, whole.length() / 2));
            }
        },
        VANISHED_TOKEN_KEYS("trust_policy", "alpha", "jwks.json cannot be read") {
            @Override
            void in(Tenancy files) throws Exception {
                Files.delete(files.jwks);
            }
        },
        DAMAGED_REVOCATION_LIST("trust_policy", "alpha", "revocation list of alpha: ") {
            @Override
            void in(Tenancy files) throws Exception {
                String whole = files.good(files.crl);
                Tenancy.write(files.crl, whole.substring(0, whole.length() / 2));
            }
        };

        private final Expected alarm;

        Bad(String matter, String whose, String complaint) {
            alarm = new Expected(matter, whose, complaint);
        }

        abstract void in(Tenancy files) throws Exception;
    }

    @ParameterizedTest
    @EnumSource
    void i3_badMaterial_keepsTheOld_andRaisesAnAlarm_untilThereIsGoodAgain(Bad bad) throws Exception {
        bad.in(files);
        awaitAlarm(bad.alarm);
        assertThat(shown()).containsExactly(firstSerial, firstSerial);
        assertThat(refusal(files.alpha.node(3))).isEmpty();
        assertThat(refusal(files.beta.node(3))).isEmpty();
        assertUndisturbed();

        files.putBack();
        hangUp();
        awaitAllClear(bad.alarm);
    }

    @Test
    void i3_ofANamespacesFiles_allAreTakenOrNone_whateverBecomesOfAnothers() throws Exception {
        CertificateIssuer alphasNew = Tenancy.newAuthority();
        CertificateIssuer betasNew = Tenancy.newAuthority("beta");
        Member newOfAlpha = vouchedForBy(alphasNew, files.alpha, 4);
        Member newOfBeta = vouchedForBy(betasNew, files.beta, 4);
        assertThat(refusal(newOfBeta)).isNotEmpty();

        Tenancy.write(files.jwks, "{\"keys\":[");
        Tenancy.write(files.bundle, alphasNew.credential().certificatePem());
        Tenancy.write(
                files.betaBundle,
                files.good(files.betaBundle) + betasNew.credential().certificatePem());

        awaitAlarm(new Expected("trust_policy", "alpha", "not a JWK set"));
        await().until(() -> refusal(newOfBeta).isEmpty());
        assertThat(refusal(files.beta.node(3))).isEmpty();
        assertThat(refusal(files.alpha.node(3))).isEmpty();
        assertThat(refusal(newOfAlpha)).isNotEmpty();
        assertUndisturbed();
    }

    @Test
    void onSighup_changesAreTakenAtOnce() throws Exception {
        CertificateIssuer second = Tenancy.newAuthority();
        Member newcomer = vouchedForBy(second, files.alpha, 4);
        Tenancy.write(
                files.bundle, files.good(files.bundle) + second.credential().certificatePem());

        hangUp();

        assertThat(refusal(newcomer)).isEmpty();
        awaitPrinted("SIGHUP: reading all files again");
    }

    @Test
    void theLogLevel_isTakenFromTheChangedConfiguration() throws Exception {
        String said = "SIGHUP: reading all files again";
        Tenancy.write(files.yaml, "log-level: warn\n" + files.good(files.yaml));
        hangUp();
        awaitPrinted(said);

        printedBefore = gateway.log().size();
        hangUp();
        assertThat(printed()).noneMatch(line -> line.contains(said));

        Tenancy.write(files.yaml, files.good(files.yaml));
        hangUp();
        hangUp();
        awaitPrinted(said);
    }

    @Test
    void aNewNamespace_isServed_withItsOwnQuotas() throws Exception {
        files.certs.issue(NodeRange.parse("gamma:1-2"));
        DevNamespace gamma = files.certs.namespace("gamma");
        assertThat(refusal(gamma.node(1))).isNotEmpty();

        Tenancy.write(
                files.yaml, files.good(files.yaml) + """
                  gamma:
                    trust-bundle: gamma/ca.pem
                    jwks: gamma/jwks.json
                    issuer: %s
                    quotas: {nodes: 1}
                """.formatted(gamma.name().issuer()));

        awaitPrinted("the changed configuration file is in force");
        await().until(() -> refusal(gamma.node(1)).isEmpty());
        try (LongLivedClient first = new LongLivedClient(gateway, gamma.node(1), 1)) {
            assertOneNodeTooMany(gamma.node(2), 2);
            first.assertUndisturbed();
            assertThat(console.page("/namespaces")).contains("data-namespace=\"gamma\"");
            assertThat(ConsoleHttp.scrape(gateway)).contains("rollcall_nodes_active{namespace=\"gamma\"} 1.0");
        }
    }

    @Test
    void aChangedQuota_countsFromTheNextCallOn() throws Exception {
        Tenancy.write(files.yaml, files.withAlphas("quotas: {nodes: 1}"));
        awaitPrinted("the changed configuration file is in force");
        assertOneNodeTooMany(files.alpha.node(4), 4);
        assertThat(register(files.beta.node(4), 4)).isEqualTo("registered");

        printedBefore = gateway.log().size();
        files.putBack();
        awaitPrinted("the changed configuration file is in force");
        assertThat(register(files.alpha.node(4), 4)).isEqualTo("registered");
    }

    @Test
    void i3_anUnknownKey_changesNothing_andTheAlarmNamesTheNearest() throws Exception {
        Tenancy.write(files.yaml, "quota-nods: 5\n" + files.withAlphas("quotas: {nodes: 1}"));
        Expected alarm = new Expected("configuration", "gateway", "quota-nods: unknown key; did you mean");
        awaitAlarm(alarm);
        awaitPrinted("did you mean 'quota-nodes'?");
        assertThat(register(files.alpha.node(5), 5)).isEqualTo("registered");

        files.putBack();
        awaitAllClear(alarm);
    }
}
