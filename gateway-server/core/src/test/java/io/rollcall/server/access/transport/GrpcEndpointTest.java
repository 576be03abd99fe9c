package io.rollcall.server.access.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ServerTransportFilter;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.access.auth.NoopIdentityListener;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.testing.RsaKeys;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrpcEndpointTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private final TestClock clock = new TestClock(NOW);
    private DevCerts certs;
    private GatewayConfig config;

    @TempDir
    private Path directory;

    @BeforeEach
    void issueCertificates() {
        certs = DevCerts.in(directory, clock);
        certs.issue(NodeRange.of("alpha", 1, 1));
        config = ConfigReader.read(certs.configuration(), Map.of());
    }

    private GrpcEndpoint endpoint(int port, Path certificate, Path key) {
        return new GrpcEndpoint(
                config.settings()
                        .with(Setting.PORT, port)
                        .with(Setting.TLS_CERTIFICATE, certificate)
                        .with(Setting.TLS_KEY_FILE, key),
                Duration.ZERO,
                new ClientTrustManager(TestTrustPolicies.of(config, new TestClock(NOW)), clock),
                SocketTracker.forNodes(1, 100, List.of(), new NoopIdentityListener(), System::nanoTime),
                new ServerTransportFilter() {},
                List.of(),
                List.of(),
                List.of(),
                clock);
    }

    private void assertRefused(Path certificate, Path key, String message) {
        assertThatThrownBy(() -> endpoint(0, certificate, key))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    /** Reads the limit from the server's fields, because gRPC measures the window with a clock that a test cannot move. */
    @Test
    void i4_aConnection_mayReset500StreamsInTenSeconds() {
        try (GrpcEndpoint endpoint =
                endpoint(0, config.get(Setting.TLS_CERTIFICATE), config.get(Setting.TLS_KEY_FILE))) {
            assertThat(endpoint)
                    .extracting("server.transportServer")
                    .hasFieldOrPropertyWithValue("maxRstCount", 500)
                    .hasFieldOrPropertyWithValue(
                            "maxRstPeriodNanos", Duration.ofSeconds(10).toNanos());
        }
    }

    @Test
    void aMismatchedCertificateAndKey_areRefused() {
        Path other = certs.namespace("alpha").nodeDirectory(1).resolve("key.pem");

        assertRefused(config.get(Setting.TLS_CERTIFICATE), other, other + " does not belong to the certificate");
    }

    @Test
    void anExpiredCertificate_isRefused() {
        clock.advance(Duration.ofDays(31));
        assertRefused(
                config.get(Setting.TLS_CERTIFICATE),
                config.get(Setting.TLS_KEY_FILE),
                "expired on 2030-01-31T00:00:00Z; renew it");
    }

    @Test
    void aNotYetValidCertificate_isRefused() {
        clock.advance(Duration.ofDays(-1));
        assertRefused(
                config.get(Setting.TLS_CERTIFICATE),
                config.get(Setting.TLS_KEY_FILE),
                "is not valid until 2029-12-31T23:59:00Z");
    }

    @Test
    void unreadableFiles_areNamedInTheError() {
        Path absent = directory.resolve("absent");
        assertRefused(absent, config.get(Setting.TLS_KEY_FILE), "server certificate: " + absent + " cannot be read");
        assertRefused(config.get(Setting.TLS_CERTIFICATE), absent, "tls-key-file: the file cannot be read");
        assertRefused(
                config.get(Setting.TLS_CERTIFICATE),
                config.get(Setting.TLS_CERTIFICATE),
                "contains no private key (expected a 'BEGIN PRIVATE KEY' PEM block; found CERTIFICATE)");
    }

    private Path writePemFiles(String name, Credential credential, Credential... otherCertificates) throws Exception {
        StringBuilder pem = new StringBuilder();
        for (Credential other : otherCertificates) {
            pem.append(other.certificatePem());
        }
        Files.writeString(directory.resolve(name + ".key"), credential.keyPem());
        return Files.writeString(directory.resolve(name + ".pem"), pem + credential.certificatePem());
    }

    private Path keyOf(String name) {
        return directory.resolve(name + ".key");
    }

    /**
     * Verifies that startup fails if the gateway's certificate is not valid for TLS servers. Without this check, the
     * gateway would become ready, but every handshake would fail as if the client's certificate were at fault.
     */
    @Test
    void aCertificateWithoutServerUsage_isRefused() throws Exception {
        CertificateAuthority root = CertificateAuthority.selfSigned(DevCerts.authoritySpec("x"), clock);
        CertificateSpec server = CertificateSpec.server("CN=gateway");
        Path encryptionOnly = writePemFiles("encrypts", root.certificate(server.keyUses(KeyUsage.keyEncipherment)));
        assertRefused(
                encryptionOnly,
                keyOf("encrypts"),
                "server certificate: " + encryptionOnly
                        + " has a keyUsage extension that lacks digitalSignature, which a TLS server needs"
                        + "; use a TLS server certificate");
        Path clientOnly = writePemFiles("clients", root.certificate(server.purposes(KeyPurposeId.id_kp_clientAuth)));
        assertRefused(
                clientOnly, keyOf("clients"), clientOnly + " has an extendedKeyUsage extension that lacks serverAuth");

        Path both = writePemFiles(
                "both",
                root.certificate(server.purposes(KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth)));
        endpoint(0, both, keyOf("both")).close();
        Path neither =
                writePemFiles("neither", root.certificate(server.keyUses().purposes()));
        endpoint(0, neither, keyOf("neither")).close();
    }

    @Test
    void aWeakLeafOrIntermediate_isRefusedWithTheReason() throws Exception {
        CertificateSpec server = CertificateSpec.server("CN=gateway");
        CertificateAuthority root = CertificateAuthority.selfSigned(
                DevCerts.authoritySpec("x").subject("CN=root").asAuthority(1).signedBy("SHA1withECDSA"), clock);
        CertificateAuthority weak = new CertificateAuthority(
                root.certificate(DevCerts.authoritySpec("x").subject("CN=weak").signedBy("SHA1withECDSA")), clock);
        Path shortKey = writePemFiles("short", root.certificate(server.keys(RsaKeys.generate(1024))));
        assertRefused(
                shortKey,
                keyOf("short"),
                "server certificate: in " + shortKey
                        + ", the certificate 'CN=gateway' has an RSA key of 1024 bits (expected: at least 2048)");
        Path issuedByWeakCa = writePemFiles("below", weak.certificate(server), weak.credential(), root.credential());
        assertRefused(
                issuedByWeakCa,
                keyOf("below"),
                issuedByWeakCa + ", the certificate 'CN=weak' is signed with SHA1withECDSA (expected: SHA-256");
        // This chain is accepted, although its root certificate is self-signed with SHA-1 and precedes the leaf
        // certificate in the file.
        Path good = writePemFiles("good", root.certificate(server), root.credential(), root.credential());
        endpoint(0, good, keyOf("good")).close();
        Path edwards = writePemFiles(
                "edwards",
                root.certificate(
                        server.keys(KeyPairGenerator.getInstance("Ed25519").generateKeyPair())));
        assertRefused(edwards, keyOf("edwards"), "which is not supported (expected: RSA or EC)");
    }

    @Test
    void aPortInUse_isReported() throws Exception {
        try (ServerSocket occupied = new ServerSocket(0, 1, InetAddress.getByName("localhost"))) {
            GrpcEndpoint endpoint = endpoint(
                    occupied.getLocalPort(), config.get(Setting.TLS_CERTIFICATE), config.get(Setting.TLS_KEY_FILE));

            assertThatThrownBy(endpoint::start)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("cannot listen on localhost:" + occupied.getLocalPort());
            endpoint.close();
        }
    }
}
