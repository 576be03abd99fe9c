package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.StatusRuntimeException;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.testing.FixedChainKeyManager;
import io.rollcall.server.testing.MangledCertificate;
import io.rollcall.server.testing.RsaKeys;
import io.rollcall.systemtests.harness.AuditLines;
import io.rollcall.systemtests.harness.ConsoleHttp;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.JvmSetup;
import io.rollcall.systemtests.harness.MemberChannel;
import io.rollcall.systemtests.harness.TenantFiles;
import io.rollcall.systemtests.harness.TlsClient;
import io.rollcall.v1.GatewayServiceGrpc;
import io.rollcall.v1.HealthCheckRequest;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Tests how failed TLS handshakes are reported. The client, which is {@code openssl s_client} in most tests, must
 * receive a TLS alert. The gateway must increment a metric and log the failure. If the client certificate was the
 * cause, the gateway must also write an audit event.
 */
@Timeout(120)
@Tag("e2e")
class HandshakeFailuresIT {
    private static final List<String> PROTOCOLS = List.of("-tls1_2", "-tls1_3");
    private static final int BAD_CERTIFICATE = 42; // RFC 8446 §6
    private static final int CERTIFICATE_REVOKED = 44;
    private static final int CERTIFICATE_EXPIRED = 45;
    private static final int UNKNOWN_CA = 48;
    private static final String PARTIAL_CLIENT_HELLO = "\u0016\u0003\u0001\u0002\u0000\u0001\u0000";

    @TempDir
    private static Path dir;

    private static InProcessGateway gateway;
    private static AuditLines audit;
    private static DevNamespace alpha;
    private static DevNamespace beta;
    private static Credential revoked;
    private static int fileCounter;

    @BeforeAll
    static void start() throws Exception {
        TenantFiles tenantFiles = new TenantFiles(dir);
        alpha = tenantFiles.alpha;
        beta = tenantFiles.beta;
        revoked = alpha.issuer().certificate(alpha.nodeSpec(2));
        Files.writeString(tenantFiles.crl, TestCrls.of(alpha.issuer(), revoked.certificate()));
        gateway = tenantFiles.gateway(dir).start();
        audit = new AuditLines(gateway.dataDir());
    }

    /** The tests share the limit of ten audit records per second for refused certificates. */
    @BeforeEach
    void refillAuditRateLimit() {
        gateway.clock().jump(Duration.ofSeconds(1));
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /**
     * A certificate that the gateway must refuse.
     *
     * @param extraCertificates additional certificates that the client presents in its chain
     * @param alert the TLS alert that the client must receive
     * @param reason the expected reason in the audit log; the metric's {@code reason} label is this value in lowercase
     */
    record Case(String label, Credential presented, List<X509Certificate> extraCertificates, int alert, String reason) {
        @Override
        public String toString() {
            return label;
        }
    }

    private static Case leafOnly(String label, Credential presented, int alert, String reason) {
        return new Case(label, presented, List.of(), alert, reason);
    }

    static Stream<Case> refusedCertificates() {
        Instant now = Instant.now();
        CertificateSpec node = alpha.nodeSpec(3);
        CertificateSpec expired = node.validity(now.minus(Duration.ofDays(2)), now.minusSeconds(60));
        CertificateSpec gammaSpec =
                CertificateSpec.client("CN=x", alpha.name().node(3).replace("alpha", "gamma"));
        CertificateAuthority untrustedCa = TenantFiles.newAuthority();
        CertificateAuthority intermediate =
                new CertificateAuthority(alpha.issuer().certificate(DevCerts.authoritySpec("deep")), Clock.systemUTC());
        return Stream.of(
                leafOnly("expired", alpha.issuer().certificate(expired), CERTIFICATE_EXPIRED, "CERTIFICATE_EXPIRED"),
                leafOnly(
                        "not yet valid",
                        alpha.issuer().certificate(node.validity(now.plusSeconds(600), now.plusSeconds(6000))),
                        BAD_CERTIFICATE,
                        "CERTIFICATE_NOT_YET_VALID"),
                leafOnly("revoked", revoked, CERTIFICATE_REVOKED, "CERTIFICATE_REVOKED"),
                leafOnly(
                        "issued by another tenant's CA",
                        beta.issuer().certificate(node),
                        UNKNOWN_CA,
                        "CERTIFICATE_UNTRUSTED"),
                leafOnly(
                        "no SPIFFE ID",
                        alpha.issuer().certificate(node.withoutNames()),
                        BAD_CERTIFICATE,
                        "CERTIFICATE_PROFILE"),
                new Case(
                        "issued by an intermediate CA that the trusted CA does not permit",
                        intermediate.certificate(node),
                        List.of(intermediate.authority()),
                        BAD_CERTIFICATE,
                        "CERTIFICATE_CONSTRAINT"),
                leafOnly(
                        "1024-bit RSA key",
                        alpha.issuer().certificate(node.keys(RsaKeys.generate(1024))),
                        BAD_CERTIFICATE,
                        "CERTIFICATE_WEAK"),
                leafOnly(
                        "SHA-1 signature",
                        alpha.issuer().certificate(node.signedBy("SHA1withECDSA")),
                        BAD_CERTIFICATE,
                        "CERTIFICATE_WEAK"),
                new Case(
                        "too many certificates in the chain",
                        alpha.issuer().certificate(node),
                        Stream.generate(untrustedCa::authority).limit(12).toList(),
                        BAD_CERTIFICATE,
                        "CERTIFICATE_CHAIN_TOO_LONG"),
                // An untrusted certificate must cause the same TLS alert whether it names an existing namespace or an
                // unknown one. Different alerts would let an attacker discover namespace names.
                leafOnly(
                        "expired, from an untrusted CA, for an existing namespace",
                        untrustedCa.certificate(expired),
                        UNKNOWN_CA,
                        "CERTIFICATE_UNTRUSTED"),
                leafOnly(
                        "expired, from an untrusted CA, for an unknown namespace",
                        untrustedCa.certificate(
                                gammaSpec.validity(now.minus(Duration.ofDays(2)), now.minusSeconds(60))),
                        UNKNOWN_CA,
                        "NAMESPACE_UNKNOWN"),
                leafOnly(
                        "from a tenant's CA, for an unknown namespace",
                        alpha.issuer().certificate(gammaSpec),
                        UNKNOWN_CA,
                        "NAMESPACE_UNKNOWN"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("refusedCertificates")
    void aRefusedCertificate_getsTheMatchingAlert_andTheReasonIsAudited(Case refused) throws Exception {
        long before = count(refused.reason);
        for (String protocol : PROTOCOLS) {
            assertThat(TlsClient.alert(handshake(protocol, refused.presented, refused.extraCertificates)))
                    .as("%s %s", refused, protocol)
                    .hasValue(refused.alert);
        }
        String serial = refused.presented.certificate().getSerialNumber().toString(16);
        JsonNode line = audit.await(
                "certificate-refused", event -> event.path("serial").asString().equals(serial));
        assertThat(line.get("reason").asString()).as(line.toString()).isEqualTo(refused.reason);
        assertThat(line.get("from").asString()).startsWith("127.0.0.1:");
        assertThat(line.get("message").asString()).isNotBlank();
        assertThat(line.get("subject").asString())
                .isEqualTo(refused.presented
                        .certificate()
                        .getSubjectX500Principal()
                        .getName());
        assertThat(line.get("issuer").asString())
                .isEqualTo(
                        refused.presented.certificate().getIssuerX500Principal().getName());
        assertThat(line.has("namespace")).isFalse();
        awaitCount(refused.reason, before + PROTOCOLS.size());
        assertLogged(refused.reason);
    }

    private static String handshake(String protocol, Credential presented, List<X509Certificate> extraCertificates)
            throws Exception {
        Path certificate =
                Files.writeString(dir.resolve("presented-" + ++fileCounter + ".pem"), presented.certificatePem());
        Path key = Files.writeString(dir.resolve("presented-" + fileCounter + ".key"), presented.keyPem());
        StringBuilder chainPem = new StringBuilder();
        for (X509Certificate other : extraCertificates) {
            chainPem.append(new Credential(presented.key(), other).certificatePem());
        }
        Optional<Path> chain = extraCertificates.isEmpty()
                ? Optional.empty()
                : Optional.of(Files.writeString(dir.resolve("presented-" + fileCounter + "-chain.pem"), chainPem));
        return new TlsClient(gateway.port(), protocol).connectWithCertificate(certificate, key, chain);
    }

    private static KeyPair keys(String algorithm, String curve) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        if (!curve.isEmpty()) {
            generator.initialize(new ECGenParameterSpec(curve));
        }
        return generator.generateKeyPair();
    }

    /**
     * Covers clients that have no certificate, and clients with an unsupported key type (Ed25519 under any TLS version,
     * or P-521 under TLS 1.3). A client with an unsupported key sends no certificate, so the gateway cannot distinguish
     * the two cases.
     */
    @Test
    void aMissingCertificate_isCountedAndAudited() throws Exception {
        long before = count("CERTIFICATE_MISSING");
        int lines = missingCertificateEvents().size();
        Map<String, Integer> alerts = Map.of("-tls1_2", 40, "-tls1_3", 116); // handshake_failure, certificate_required
        Credential ed25519 = alpha.issuer().certificate(alpha.nodeSpec(3).keys(keys("Ed25519", "")));
        Credential p521 = alpha.issuer().certificate(alpha.nodeSpec(3).keys(keys("EC", "secp521r1")));
        for (String protocol : PROTOCOLS) {
            int alert = alerts.get(protocol);
            assertThat(TlsClient.alert(new TlsClient(gateway.port(), protocol).connectWithoutCertificate()))
                    .hasValue(alert);
            assertThat(TlsClient.alert(handshake(protocol, ed25519, List.of())))
                    .as("Ed25519")
                    .hasValue(alert);
        }
        assertThat(TlsClient.alert(handshake("-tls1_3", p521, List.of())))
                .as("P-521")
                .hasValue(116);
        assertThat(TlsClient.alert(handshake("-tls1_2", p521, List.of())))
                .as("P-521")
                .isEmpty();
        awaitCount("CERTIFICATE_MISSING", before + 5);
        await().until(() -> missingCertificateEvents().size() == lines + 5);
        assertThat(missingCertificateEvents().get(lines).get("message").asString())
                .contains("Ed25519, or P-521 under TLS 1.3");
        assertThat(missingCertificateEvents().get(lines).get("from").asString()).startsWith("127.0.0.1:");
    }

    private static List<JsonNode> missingCertificateEvents() {
        return audit.of(
                "certificate-refused", line -> line.get("reason").asString().equals("CERTIFICATE_MISSING"));
    }

    static List<Case> unreadableCertificates() throws Exception {
        Credential valid = alpha.node(3).credential();
        X509Certificate broken = MangledCertificate.withABrokenExtension(valid.certificate());
        X509Certificate garbage = MangledCertificate.garbage(valid.certificate());
        return List.of(
                leafOnly(
                        "bytes that are not a certificate",
                        new Credential(valid.key(), garbage),
                        0,
                        "CERTIFICATE_UNREADABLE"),
                leafOnly(
                        "a malformed critical extension",
                        new Credential(valid.key(), broken),
                        0,
                        "CERTIFICATE_UNREADABLE"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("unreadableCertificates")
    void anUnreadableCertificate_isCountedAndAudited(Case unreadable) throws Exception {
        long before = count(unreadable.reason);
        for (String protocol : List.of("TLSv1.2", "TLSv1.3")) {
            assertHandshakeFails(FixedChainKeyManager.of(unreadable.presented), protocol);
        }
        awaitAtLeast(unreadable.reason, before + 2);
        audit.await("certificate-refused", line -> line.get("reason").asString().equals(unreadable.reason));
        assertLogged(unreadable.reason);
    }

    /**
     * The client's chain starts with a CA certificate. The reported failure reason depends on the TLS version. Under
     * TLS 1.3, the first certificate must have the digitalSignature key usage. A CA certificate lacks that usage, so it
     * is refused before the order of the chain is checked.
     */
    @Test
    void aChainThatStartsWithTheCa_isCountedAndAudited() throws Exception {
        Credential valid = alpha.node(3).credential();
        Credential caFirst = new Credential(valid.key(), alpha.issuer().authority());
        Map<String, String> reasons = Map.of("TLSv1.2", "CERTIFICATE_ORDER", "TLSv1.3", "CERTIFICATE_PROFILE");
        for (Map.Entry<String, String> expected : reasons.entrySet()) {
            long before = count(expected.getValue());
            assertHandshakeFails(FixedChainKeyManager.of(caFirst, valid.certificate()), expected.getKey());
            awaitAtLeast(expected.getValue(), before + 1);
            audit.await(
                    "certificate-refused", line -> line.get("reason").asString().equals(expected.getValue()));
        }
    }

    private static void assertHandshakeFails(FixedChainKeyManager presented, String protocol) throws Exception {
        try (MemberChannel channel = new MemberChannel(gateway, presented, protocol)) {
            assertThatThrownBy(() -> GatewayServiceGrpc.newBlockingStub(channel.channel())
                            .withDeadlineAfter(JvmSetup.TIMEOUT)
                            .healthCheck(HealthCheckRequest.getDefaultInstance()))
                    .isInstanceOf(StatusRuntimeException.class);
        }
    }

    /** Verifies that the gateway ignores out-of-order, duplicate and unrelated certificates in the client's chain. */
    @Test
    void aValidCertificate_isAccepted_despiteExtraCertificates() throws Exception {
        Credential node = alpha.node(1).credential();
        X509Certificate unrelated = TenantFiles.newAuthority("x").authority();
        List<X509Certificate> extraCertificates =
                List.of(unrelated, alpha.issuer().authority(), node.certificate(), unrelated);
        for (String protocol : PROTOCOLS) {
            assertThat(TlsClient.alert(handshake(protocol, node, extraCertificates)))
                    .as(protocol)
                    .isEmpty();
        }
        audit.await(
                "connection",
                line -> line.path("serial")
                        .asString()
                        .equals(node.certificate().getSerialNumber().toString(16)));
    }

    /** A connection attempt whose handshake fails. */
    private interface ConnectionAttempt {
        void run() throws Exception;
    }

    /**
     * A test case in which the handshake fails for a cause other than the client certificate. The gateway must report
     * {@code reason}.
     */
    record OtherFailure(String label, ConnectionAttempt attempt, String reason) {
        @Override
        public String toString() {
            return label;
        }
    }

    static List<OtherFailure> otherFailures() {
        Path credentialsDir = alpha.nodeDirectory(1);
        TlsClient tls12 = new TlsClient(gateway.port(), "-tls1_2");
        TlsClient tls13 = new TlsClient(gateway.port(), "-tls1_3");
        Path wrongCa = alpha.nodeDirectory(1).resolve("../ca.pem");
        return List.of(
                new OtherFailure("HTTP", () -> sendPlaintext("GET / HTTP/1.1\r\n\r\n", true), "PLAINTEXT"),
                new OtherFailure(
                        "gRPC without TLS", () -> sendPlaintext("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", true), "PLAINTEXT"),
                new OtherFailure(
                        "a PROXY protocol header",
                        () -> sendPlaintext("PROXY TCP4 127.0.0.1 127.0.0.1 1 2\r\n", true),
                        "PLAINTEXT"),
                new OtherFailure(
                        "TLS 1.1",
                        () -> assertThat(TlsClient.alert(new TlsClient(gateway.port(), "-tls1_1")
                                        .connectWithCiphers("ALL:@SECLEVEL=0", credentialsDir)))
                                .hasValue(70),
                        "PROTOCOL_VERSION"),
                new OtherFailure(
                        "only obsolete cipher suites",
                        () -> tls12.connectWithCiphers(
                                "kECDHE:!AESGCM:!CHACHA20:!ARIAGCM:!AESCCM:@SECLEVEL=0", credentialsDir),
                        "NO_SHARED_CIPHER"),
                new OtherFailure(
                        "a TLS 1.2 client that does not trust the gateway",
                        () -> tls12.connectWithoutCertificate("-CAfile", wrongCa.toString(), "-verify_return_error"),
                        "GATEWAY_UNTRUSTED"),
                new OtherFailure(
                        "a TLS 1.3 client that does not trust the gateway",
                        () -> tls13.connectWithoutCertificate("-CAfile", wrongCa.toString(), "-verify_return_error"),
                        "PEER_ALERT"),
                new OtherFailure("a client without HTTP/2", () -> tls13.withoutHttp2(credentialsDir), "NO_HTTP2"),
                new OtherFailure(
                        "a client that disconnects during the handshake",
                        () -> sendPlaintext(PARTIAL_CLIENT_HELLO, false),
                        "CLOSED"),
                new OtherFailure(
                        "a 6 MB ClientHello",
                        () -> sendPlaintext("\u0016\u0003\u0001\u0000\u0005\u0001\u0060\u0000\u0000\u0000", true),
                        "MESSAGE_TOO_LARGE"));
    }

    /**
     * Verifies the handshake timeout with two clients: one that sends nothing, and one that sends only part of its
     * ClientHello.
     */
    @Test
    void aSlowHandshake_timesOutAndIsCounted(@TempDir Path testDir) throws Exception {
        try (InProcessGateway strict = InProcessGateway.start(testDir, "--handshake-timeout", "500ms");
                Socket slow = new Socket("localhost", strict.port())) {
            slow.getOutputStream().write(PARTIAL_CLIENT_HELLO.getBytes(StandardCharsets.ISO_8859_1));
            try (Socket idle = new Socket("localhost", strict.port())) {
                assertClosed(idle);
                assertClosed(slow);
            }

            strict.awaitLogged("TLS handshake failed: timeout from 127.0.0.1:");
            await().untilAsserted(() -> assertThat(ConsoleHttp.scrape(strict))
                    .contains("rollcall_handshake_failures_total{reason=\"timeout\"} 2.0"));
        }
    }

    private static void assertClosed(Socket socket) throws IOException {
        socket.setSoTimeout((int) JvmSetup.TIMEOUT.toMillis());
        try {
            assertThat(socket.getInputStream().read()).isNegative();
        } catch (SocketException reset) { // The connection is reset if the bytes arrive after the handshake timeout.
            assertThat(reset).hasMessageContaining("reset");
        }
    }

    /**
     * Sends the text over a plain TCP connection.
     *
     * @param awaitClose whether to wait until the gateway closes the connection
     */
    private static void sendPlaintext(String text, boolean awaitClose) throws IOException {
        try (Socket socket = new Socket("localhost", gateway.port())) {
            socket.setSoTimeout((int) JvmSetup.TIMEOUT.toMillis());
            socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
            if (awaitClose) {
                socket.getInputStream().readAllBytes();
            }
        } catch (SocketException reset) {
            assertThat(reset).hasMessageContaining("reset");
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("otherFailures")
    void otherHandshakeFailures_areCountedAndLogged_butNotAudited(OtherFailure failure) throws Exception {
        long before = count(failure.reason);
        failure.attempt.run();
        awaitCount(failure.reason, before + 1);
        assertLogged(failure.reason);
        assertThat(audit.all()).noneMatch(line -> line.path("reason").asString().equals(failure.reason));
    }

    @Test
    void aFloodOfFailures_isCounted_andItsLoggingIsRateLimited() throws Exception {
        long before = count("PLAINTEXT");
        long lines = logged("PLAINTEXT").count();
        Instant start = Instant.now();
        for (int i = 0; i < 300; i++) {
            sendPlaintext("GET / HTTP/1.1\r\n\r\n", true);
        }
        awaitCount("PLAINTEXT", before + 300);
        long seconds = Duration.between(start, Instant.now()).toSeconds() + 1;
        assertThat(logged("PLAINTEXT").count() - lines)
                .isLessThanOrEqualTo(seconds + 1)
                .isLessThan(150);
        gateway.clock().jump(Duration.ofSeconds(1));
        AtomicInteger extraAttempts = new AtomicInteger();
        await().until(() -> {
            sendPlaintext("GET / HTTP/1.1\r\n\r\n", true);
            extraAttempts.incrementAndGet();
            return logged("PLAINTEXT").anyMatch(line -> line.contains("similar failures suppressed"));
        });
        // Wait until the failure metric includes every connection attempt, so that a late increment cannot affect the
        // next test.
        awaitCount("PLAINTEXT", before + 300 + extraAttempts.get());
    }

    private static Stream<String> logged(String reason) {
        String line = "TLS handshake failed: " + reason.toLowerCase(Locale.ROOT) + " from 127.0.0.1:";
        return gateway.log().stream().filter(logLine -> logLine.contains(line));
    }

    private static void assertLogged(String reason) {
        await().untilAsserted(() -> assertThat(logged(reason)).isNotEmpty());
    }

    private static long count(String reason) throws Exception {
        Matcher row = Pattern.compile("(?m)^rollcall_handshake_failures_total\\{reason=\""
                        + reason.toLowerCase(Locale.ROOT) + "\"} (\\d+)\\.0$")
                .matcher(ConsoleHttp.scrape(gateway));
        assertThat(row.find()).as(reason).isTrue();
        return Long.parseLong(row.group(1));
    }

    /**
     * Waits until the failure counter reaches at least this value. The counter may go higher, because gRPC channels
     * retry failed handshakes.
     */
    private static void awaitAtLeast(String reason, long expected) {
        await(reason).untilAsserted(() -> assertThat(count(reason)).isGreaterThanOrEqualTo(expected));
    }

    private static void awaitCount(String reason, long expected) {
        await(reason).untilAsserted(() -> assertThat(count(reason)).isEqualTo(expected));
    }
}
