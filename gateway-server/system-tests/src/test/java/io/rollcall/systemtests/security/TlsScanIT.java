package io.rollcall.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.testing.RsaKeys;
import io.rollcall.systemtests.harness.GatewayBuilder;
import io.rollcall.systemtests.harness.InProcessGateway;
import io.rollcall.systemtests.harness.TlsClient;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Scans the node port and the console port. Both must offer only TLS 1.2 and 1.3, always with forward secrecy and
 * authenticated encryption (RFC 9325 §4.2). Each test runs with an EC and an RSA server key, because some weaknesses,
 * such as RSA key exchange, are possible with only one key type.
 */
@Timeout(120)
@Tag("e2e")
class TlsScanIT {
    private static final List<String> TLS_1_3_SUITES =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");
    private static final String EPHEMERAL_AND_AUTHENTICATED =
            "ECDHE-(ECDSA|RSA)-(AES(128|256)-GCM-SHA\\d+|CHACHA20-POLY1305)";

    // OpenSSL cipher lists. SECLEVEL=0 lets OpenSSL offer suites that it considers too weak.
    private static final String ALL_SUITES = "ALL:@SECLEVEL=0";
    private static final String STRONG_SUITES = "ECDHE+AESGCM";
    private static final String RSA_KEY_EXCHANGE = "kRSA:@SECLEVEL=0";
    private static final String NON_AEAD_SUITES = "kECDHE:!AESGCM:!CHACHA20:!ARIAGCM:!AESCCM:@SECLEVEL=0";

    private static final List<NodeRange> ONE_NODE = List.of(NodeRange.parse("alpha:1-1"));

    @TempDir
    private static Path dir;

    private static final List<InProcessGateway> gateways = new ArrayList<>();

    /**
     * A port to scan.
     *
     * @param credentialsDir the directory with the credentials of a valid client
     */
    record Endpoint(String name, int port, Path credentialsDir) {
        @Override
        public String toString() {
            return name;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        gateways.add(GatewayBuilder.in(dir.resolve("ec")).nodes(ONE_NODE).start());
        Path certs = dir.resolve("rsa/certs");
        DevCerts rsa = DevCerts.in(certs);
        rsa.issue(ONE_NODE);
        Credential rsaCredential = rsa.serverIssuer()
                .certificate(CertificateSpec.server("CN=gateway").keys(RsaKeys.generate(2048)));
        Path certificate = Files.writeString(certs.resolve("rsa.pem"), rsaCredential.certificatePem());
        Path key = Files.writeString(certs.resolve("rsa-key.pem"), rsaCredential.keyPem());
        gateways.add(GatewayBuilder.in(dir.resolve("rsa"))
                .certs(rsa)
                .options("--tls-certificate", certificate.toString(), "--tls-key-file", key.toString())
                .start());
    }

    @AfterAll
    static void stop() {
        gateways.forEach(InProcessGateway::close);
        gateways.clear();
    }

    static Stream<Endpoint> endpoints() {
        return gateways.stream().flatMap(gateway -> {
            String key = gateway == gateways.getFirst() ? "EC" : "RSA";
            Path credentialsDir = gateway.certs().namespace("alpha").nodeDirectory(1);
            return Stream.of(
                    new Endpoint("node port, " + key, gateway.port(), credentialsDir),
                    new Endpoint(
                            "console port, " + key,
                            URI.create(gateway.consoleUrl()).getPort(),
                            credentialsDir));
        });
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    @Tag("long") // Needs sslscan.
    void aScanner_findsNoObsoleteProtocolsOrWeakSuites(Endpoint endpoint) throws Exception {
        TlsScan scan = TlsScan.of(endpoint.port, endpoint.credentialsDir);

        assertThat(scan.versions()).containsExactly("TLSv1.2", "TLSv1.3");
        assertThat(scan.ciphers("TLSv1.3")).isNotEmpty().isSubsetOf(TLS_1_3_SUITES);
        assertThat(scan.ciphers("TLSv1.2"))
                .isNotEmpty()
                .allSatisfy(cipher -> assertThat(cipher).matches(EPHEMERAL_AND_AUTHENTICATED));
        assertThat(scan.text())
                .contains("Session renegotiation not supported")
                .contains("TLSv1.2 not vulnerable to heartbleed")
                .contains("TLSv1.3 not vulnerable to heartbleed")
                .doesNotContainIgnoringCase("insecure");
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    void aTls10OrTls11Client_isRefused(Endpoint endpoint) throws Exception {
        for (String protocol : List.of("-tls1", "-tls1_1")) {
            assertThat(new TlsClient(endpoint.port, protocol).connectWithCiphers(ALL_SUITES, endpoint.credentialsDir))
                    .as(protocol)
                    .contains(
                            "alert protocol version"); // Proves that the server, not the client, rejected the version.
        }
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    void aTls12Client_mustUseForwardSecrecyAndAuthenticatedEncryption(Endpoint endpoint) throws Exception {
        TlsClient client = new TlsClient(endpoint.port, "-tls1_2");
        assertThat(client.connectWithCiphers(STRONG_SUITES, endpoint.credentialsDir))
                .contains("New, TLSv1.2, Cipher is ECDHE-")
                .contains("Secure Renegotiation IS supported"); // The server implements RFC 5746.
        for (String suites : List.of(RSA_KEY_EXCHANGE, NON_AEAD_SUITES)) {
            assertThat(client.connectWithCiphers(suites, endpoint.credentialsDir))
                    .as(suites)
                    .contains("CONNECTED", "Cipher is (NONE)")
                    .doesNotContain("no ciphers available");
        }
    }

    static Stream<Endpoint> consoleEndpoints() {
        return endpoints().filter(endpoint -> endpoint.name.startsWith("console port"));
    }

    /**
     * Verifies that the console port refuses SHA-1 handshake signatures. The node port is not tested, because that port
     * uses BoringSSL. BoringSSL still signs with SHA-1 if the client accepts nothing else, and Netty has no option to
     * disable that behavior.
     */
    @ParameterizedTest
    @MethodSource("consoleEndpoints")
    void aClientThatAcceptsOnlySha1Signatures_isRefused(Endpoint endpoint) throws Exception {
        TlsClient client = new TlsClient(endpoint.port, "-tls1_2");
        assertThat(client.connectWithSignatureAlgorithms(
                        "ECDSA+SHA256:RSA+SHA256:RSA-PSS+SHA256", endpoint.credentialsDir))
                .contains("Peer signing digest: SHA256");
        assertThat(client.connectWithSignatureAlgorithms("ECDSA+SHA1:RSA+SHA1", endpoint.credentialsDir))
                .doesNotContain("Peer signing digest: SHA1")
                .contains("Cipher is (NONE)");
    }

    @ParameterizedTest
    @MethodSource("endpoints")
    void compression_isNeverNegotiated(Endpoint endpoint) throws Exception {
        assertThat(CompressionOffer.negotiatedMethod(endpoint.port)).isZero();
    }
}
