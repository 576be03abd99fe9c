package io.rollcall.devcerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.X509CertUtils;
import com.nimbusds.jwt.JWTClaimsSet;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.issuer.Keys;
import io.rollcall.issuer.PemText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPairGenerator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("e2e")
class DevCertsTest {
    static final Instant NOW = Instant.parse("2030-01-01T12:00:00.5Z");

    private static final NodeRange ALPHA = NodeRange.of("alpha", 1, 2);
    private static final NodeRange BETA = NodeRange.of("beta", 1, 1);

    @TempDir
    Path temp;

    private final TestClock clock = new TestClock(NOW);
    private Path dir;
    private DevCerts certs;

    @BeforeEach
    void setUp() {
        dir = temp.resolve("dev-certs");
        certs = DevCerts.in(dir, clock);
    }

    @Test
    void issue_writesTheDocumentedLayout() throws IOException {
        issue(ALPHA, BETA);

        List<String> expected = new ArrayList<>(List.of(
                "gateway.yaml",
                "gateway/ca.pem",
                "gateway/cert.pem",
                "gateway/key.pem",
                "gateway/peer/cert.pem",
                "gateway/peer/key.pem"));
        List<String> members = new ArrayList<>(List.of("alpha/node-2"));
        for (String namespace : List.of("alpha/", "beta/")) {
            Stream.of("ca.pem", "crl.pem", "jwks.json").forEach(file -> expected.add(namespace + file));
            Stream.of(
                            "node-1",
                            "operator-admin",
                            "reader-monitor",
                            "expired-certificate",
                            "revoked-certificate",
                            "expired-token")
                    .forEach(member -> members.add(namespace + member));
        }
        for (String member : members) {
            Stream.of("bundle.pem", "ca.pem", "cert.pem", "key.pem", "keystore.p12", "token.jwt")
                    .forEach(file -> expected.add(member + "/" + file));
        }
        assertThat(files().keySet().stream().filter(name -> !name.startsWith(".issuer/")))
                .containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void privateFiles_areAccessibleOnlyToTheirOwner() throws IOException {
        issue(ALPHA);

        assertThat(mode(".issuer")).isEqualTo("rwx------");
        assertThat(files().keySet().stream().filter(name -> name.matches(".*(key.pem|\\.jwt|\\.p12)")))
                .hasSize(5 + 7 * 3)
                .allSatisfy(name -> assertThat(mode(name)).isEqualTo("rw-------"));
        assertThat(Files.readString(dir.resolve("alpha/node-1/key.pem"))).startsWith("-----BEGIN PRIVATE KEY-----\n");
        assertThat(Files.readString(dir.resolve("alpha/jwks.json"))).doesNotContain("\"d\"");
    }

    @Test
    void aWorldReadableIssuerDirectory_isMadePrivate() throws IOException {
        issue(ALPHA);
        Files.setPosixFilePermissions(dir.resolve(".issuer"), PosixFilePermissions.fromString("rwxr-xr-x"));

        issue(ALPHA);

        assertThat(mode(".issuer")).isEqualTo("rwx------");
    }

    @Test
    void gatewayYaml_listsEveryNamespace() throws IOException {
        issue(ALPHA, NodeRange.of("0", 1, 1), NodeRange.of("no", 1, 1));

        assertThat(Files.readString(dir.resolve("gateway.yaml")).lines().filter(line -> !line.startsWith("#")))
                .containsExactly(
                        "dev: true",
                        "trust-domain: rollcall.dev",
                        "audience: rollcall-gateway",
                        "tls-certificate: gateway/cert.pem",
                        "tls-key-file: gateway/key.pem",
                        "peer-certificate: gateway/peer/cert.pem",
                        "peer-key-file: gateway/peer/key.pem",
                        "peer-ca: gateway/ca.pem",
                        "max-token-lifetime: 31d",
                        "namespaces:",
                        "  \"0\":",
                        "    trust-bundle: 0/ca.pem",
                        "    crl: 0/crl.pem",
                        "    jwks: 0/jwks.json",
                        "    issuer: https://issuer.rollcall.dev/0",
                        "  alpha:",
                        "    trust-bundle: alpha/ca.pem",
                        "    crl: alpha/crl.pem",
                        "    jwks: alpha/jwks.json",
                        "    issuer: https://issuer.rollcall.dev/alpha",
                        "  \"no\":",
                        "    trust-bundle: no/ca.pem",
                        "    crl: no/crl.pem",
                        "    jwks: no/jwks.json",
                        "    issuer: https://issuer.rollcall.dev/no");
    }

    @Test
    void aSecondRun_changesNothing() throws IOException {
        assertThat(issue(ALPHA, BETA)).hasSize(files().size() - 1); // Every file except the lock file.
        Map<String, String> before = files();

        assertThat(issue(ALPHA, BETA)).isEmpty();

        assertThat(files()).isEqualTo(before);
    }

    @Test
    void addingNodesAndNamespaces_leavesExistingFilesUnchanged() throws IOException {
        issue(ALPHA);
        Map<String, String> before = files();

        issue(NodeRange.of("alpha", 3, 4), BETA);

        Map<String, String> after = files();
        assertThat(after).containsKeys("alpha/node-4/cert.pem", "beta/node-1/token.jwt");
        assertThat(after.get("gateway.yaml")).contains("\n  alpha:\n", "\n  beta:\n");
        before.remove("gateway.yaml");
        assertThat(after).containsAllEntriesOf(before);
        assertThat(certs.nodes(new NamespaceName("alpha"))).isEqualTo(4);
    }

    @Test
    void moreThanADayBeforeExpiry_nothingIsRenewed() throws IOException {
        issue(ALPHA);
        Map<String, String> before = files();

        clock.advance(Duration.ofDays(29).minusSeconds(5));
        issue(ALPHA);

        assertThat(files()).isEqualTo(before);
    }

    @Test
    void withinADayOfExpiry_allCertificatesAndTokensAreRenewed() throws Exception {
        issue(ALPHA, BETA);
        Map<String, String> before = files();
        X509Certificate oldLeaf = alpha().node(1).credential().certificate();

        clock.advance(Duration.ofDays(29).plusHours(1));
        issue(BETA); // Only beta is requested, but the existing namespace alpha must be renewed as well.

        Map<String, String> after = files();
        assertThat(after.keySet()).isEqualTo(before.keySet());
        assertThat(after.keySet().stream().filter(name -> !after.get(name).equals(before.get(name))))
                .containsExactlyInAnyOrderElementsOf(after.keySet().stream()
                        .filter(name ->
                                name.matches(".*(cert|ca|bundle)\\.pem|[^.].*/key\\.pem|.*\\.(jwt|p12)|.*crl\\.pem"))
                        .filter(name -> !name.matches(".*/expired-certificate/(cert.pem|key.pem|keystore.p12)"))
                        .toList());
        Instant now = clock.instant();
        DevCredentials node = alpha().node(1);
        Verifiers.path(alpha().issuer().authority(), now, node.credential().certificate());
        Verifiers.path(
                alpha().issuer().authority(),
                now,
                oldLeaf); // The old certificate still verifies, because the CA kept its key.
        assertBound(alpha(), node);
        assertThat(node.credential().certificate().getNotAfter()).isAfter(now.plus(Duration.ofDays(29)));
    }

    @Test
    void aTokenFile_isUsableVerbatimAsAHeaderValue() throws Exception {
        issue(ALPHA);

        assertThat(Files.readString(token())).doesNotContainAnyWhitespaces();

        Files.writeString(token(), Files.readString(token()) + "\n");
        assertThat(issue(ALPHA)).as("a token with a trailing newline is kept").isEmpty();
        assertBound(alpha(), alpha().node(1));
    }

    @Test
    void aTokenNotBoundToTheCertificate_isReissued() throws Exception {
        issue(ALPHA);
        Files.copy(dir.resolve("alpha/node-2/token.jwt"), token(), StandardCopyOption.REPLACE_EXISTING);

        assertThat(issue(ALPHA)).containsExactly(token());
        assertBound(alpha(), alpha().node(1));

        Files.writeString(token(), "rubbish");
        assertThat(issue(ALPHA)).containsExactly(token());
    }

    @Test
    void aRunInterruptedBetweenKeyAndCertificate_isRepaired() throws Exception {
        issue(ALPHA);
        Files.writeString(
                dir.resolve("alpha/node-1/key.pem"), PemText.of(Keys.generate().getPrivate()));
        Files.delete(dir.resolve("alpha/node-2/cert.pem"));

        assertThat(issue(ALPHA)).hasSize(8);

        assertThat(CredentialFiles.matches(alpha().node(1).credential())).isTrue();
        assertBound(alpha(), alpha().node(1));
        assertBound(alpha(), alpha().node(2));
    }

    @Test
    void aLostCa_isReplacedAlongWithItsCertificates() throws Exception {
        issue(ALPHA, BETA);
        Files.delete(dir.resolve(".issuer/alpha/key.pem"));
        Map<String, String> before = files();

        issue(ALPHA);

        Verifiers.path(
                alpha().issuer().authority(),
                clock.instant(),
                alpha().node(1).credential().certificate());
        assertThat(files().get("alpha/ca.pem")).isNotEqualTo(before.get("alpha/ca.pem"));
        assertThat(files().get("beta/ca.pem")).isEqualTo(before.get("beta/ca.pem"));
    }

    @Test
    void aDamagedCertificate_isReportedWithItsPath() throws IOException {
        issue(ALPHA);
        Files.writeString(dir.resolve("alpha/node-1/cert.pem"), "rubbish");

        assertThatThrownBy(() -> issue(ALPHA))
                .isInstanceOf(DevCertsException.class)
                .hasMessageContaining("alpha/node-1/cert.pem is damaged")
                .hasMessageContaining("delete the file and run the command again");
    }

    @Test
    void anInvalidKey_isReportedWithItsPath() throws Exception {
        issue(ALPHA);
        Path key = dir.resolve("alpha/node-1/key.pem");
        Files.writeString(key, "rubbish");
        assertThatThrownBy(() -> issue(ALPHA))
                .isInstanceOf(DevCertsException.class)
                .hasMessageContaining("alpha/node-1/key.pem is damaged (contains no private key");

        KeyPairGenerator rsa = KeyPairGenerator.getInstance("RSA");
        rsa.initialize(1024); // Only the key type matters, and a short key is generated faster.
        Files.writeString(key, PemText.of(rsa.generateKeyPair().getPrivate()));
        assertThatThrownBy(() -> issue(ALPHA))
                .isInstanceOf(DevCertsException.class)
                .hasMessageContaining("alpha/node-1/key.pem is damaged (the private key is not an EC key)");
    }

    @Test
    void foreignCertificates_areNotOverwritten() throws IOException {
        Files.createDirectories(dir.resolve("gateway"));
        Files.writeString(dir.resolve("gateway/cert.pem"), "precious");

        assertThatThrownBy(() -> issue(ALPHA))
                .isInstanceOf(DevCertsException.class)
                .hasMessageContaining("are not development credentials (gateway)");
        assertThat(files()).containsOnlyKeys("gateway/cert.pem");
    }

    @Test
    void concurrentRuns_writeTheFilesOnlyOnce() throws Exception {
        Callable<List<Path>> run = () -> issue(ALPHA);
        var threads = Executors.newFixedThreadPool(4);
        try {
            int runsThatWrote = 0;
            for (Future<List<Path>> result : threads.invokeAll(List.of(run, run, run, run))) {
                runsThatWrote += result.get().isEmpty() ? 0 : 1;
            }
            assertThat(runsThatWrote).isEqualTo(1);
        } finally {
            threads.shutdown();
        }
    }

    @Test
    void nodeCredentials_meetTheGatewaysRequirements() throws Exception {
        issue(ALPHA);
        DevCredentials node = alpha().node(2);
        X509Certificate certificate = node.credential().certificate();
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);

        assertThat(certificate.getSubjectAlternativeNames())
                .containsExactly(
                        List.of(6, "spiffe://rollcall.dev/ns/alpha/node/2"),
                        List.of(2, "node-2.alpha.rollcall.internal"));
        assertThat(certificate.getBasicConstraints()).isEqualTo(-1);
        assertThat(certificate.getKeyUsage())
                .containsExactly(true, false, false, false, false, false, false, false, false);
        assertThat(certificate.getExtendedKeyUsage())
                .containsExactlyInAnyOrder("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(certificate.getCriticalExtensionOIDs()).containsExactlyInAnyOrder("2.5.29.19", "2.5.29.15");
        assertThat(certificate.getNonCriticalExtensionOIDs()).contains("2.5.29.14", "2.5.29.35");
        assertThat(certificate.getSigAlgName()).isEqualTo("SHA256withECDSA");
        assertThat(certificate.getSerialNumber().signum()).isEqualTo(1);
        assertThat(certificate.getNotBefore()).isEqualTo(now.minusSeconds(60));
        assertThat(certificate.getNotAfter()).isEqualTo(now.plus(Duration.ofDays(30)));
        Verifiers.path(published("alpha/ca.pem"), now, certificate);
        assertThatThrownBy(() -> Verifiers.path(published("gateway/ca.pem"), now, certificate))
                .isInstanceOf(CertPathValidatorException.class);

        JWTClaimsSet claims = assertBound(alpha(), node);
        assertThat(claims.getIssuer()).isEqualTo("https://issuer.rollcall.dev/alpha");
        assertThat(claims.getSubject()).isEqualTo("spiffe://rollcall.dev/ns/alpha/node/2");
        assertThat(claims.getAudience()).containsExactly("rollcall-gateway");
        assertThat(claims.getIssueTime()).isEqualTo(now);
        assertThat(claims.getExpirationTime()).isEqualTo(certificate.getNotAfter());
        assertThat(claims.getJWTID())
                .isNotEqualTo(assertBound(alpha(), alpha().node(1)).getJWTID());
    }

    @Test
    void theOperator_isNamedAdmin() throws Exception {
        issue(ALPHA);

        DevCredentials operator = alpha().operator();

        assertThat(operator.credential().certificate().getSubjectAlternativeNames())
                .containsExactly(List.of(6, "spiffe://rollcall.dev/ns/alpha/operator/admin"));
        assertThat(assertBound(alpha(), operator).getSubject())
                .isEqualTo("spiffe://rollcall.dev/ns/alpha/operator/admin");
    }

    @Test
    void theServerCertificate_isValidForLocalhost() throws Exception {
        issue(ALPHA);
        X509Certificate server = certs.server().certificate();

        assertThat(server.getSubjectAlternativeNames())
                .containsExactly(List.of(2, "localhost"), List.of(7, "127.0.0.1"), List.of(7, "0:0:0:0:0:0:0:1"));
        assertThat(server.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1");
        Verifiers.path(published("gateway/ca.pem"), clock.instant(), server);
    }

    @Test
    void aCa_isMarkedAndSignsLeavesOnly() throws Exception {
        issue(ALPHA);
        X509Certificate ca = published("alpha/ca.pem");

        assertThat(ca.getSubjectX500Principal().getName())
                .isEqualTo("CN=Rollcall development CA alpha,OU=" + DevCerts.DEVELOPMENT_MARK);
        assertThat(ca.getBasicConstraints()).isZero();
        assertThat(ca.getKeyUsage()).containsExactly(false, false, false, false, false, true, true, false, false);
        assertThat(ca.getCriticalExtensionOIDs()).containsExactlyInAnyOrder("2.5.29.19", "2.5.29.15");
    }

    @Test
    void aNodeAddedLater_doesNotOutliveItsCa() {
        issue(ALPHA);
        clock.advance(Duration.ofDays(20));
        issue(NodeRange.of("alpha", 9, 9));

        assertThat(alpha().node(9).credential().certificate().getNotAfter())
                .isEqualTo(alpha().issuer().authority().getNotAfter());
    }

    @Test
    void open_failsUnlessCertificatesWereIssued() {
        assertThatThrownBy(() -> DevCerts.open(dir))
                .isInstanceOf(DevCertsException.class)
                .hasMessageContaining("run scripts/dev-certs");
        issue(ALPHA);
        assertThat(DevCerts.open(dir).namespaces()).containsExactly(new NamespaceName("alpha"));
        assertThatThrownBy(() -> DevCerts.open(dir).namespace("beta"))
                .isInstanceOf(DevCertsException.class)
                .hasMessageContainingAll("beta", "is missing");
        assertThatThrownBy(() -> alpha().node(7))
                .isInstanceOf(DevCertsException.class)
                .hasMessageContainingAll("node-7", "is missing");
    }

    @Test
    void theNodeLimit_appliesAcrossRanges() {
        assertThatThrownBy(() -> issue(NodeRange.of("alpha", 1, 10_000), NodeRange.of("alpha", 20_000, 20_000)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("namespace alpha is too large: 10001 nodes (expected: at most 10000)");
    }

    /**
     * Asserts that the token verifies against the namespace's jwks.json, and that the token is bound to the certificate
     * in {@code credentials}. Returns the token's claims.
     */
    private JWTClaimsSet assertBound(DevNamespace namespace, DevCredentials credentials) throws Exception {
        String jwks = Files.readString(dir.resolve(namespace.name() + "/jwks.json"));
        JWTClaimsSet claims = Verifiers.token(jwks, credentials.token());
        assertThat(claims.getClaim("cnf"))
                .isEqualTo(Map.of(
                        "x5t#S256",
                        X509CertUtils.computeSHA256Thumbprint(
                                        credentials.credential().certificate())
                                .toString()));
        return claims;
    }

    private DevNamespace alpha() {
        return certs.namespace("alpha");
    }

    private Path token() {
        return dir.resolve("alpha/node-1/token.jwt");
    }

    private X509Certificate published(String name) throws Exception {
        return PemText.certificate(Files.readString(dir.resolve(name)));
    }

    private String mode(String name) {
        try {
            return PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve(name)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Map<String, String> files() throws IOException {
        try (Stream<Path> all = Files.walk(dir)) {
            return all.filter(Files::isRegularFile)
                    .collect(Collectors.toMap(
                            file -> dir.relativize(file).toString(), DevCertsTest::text, (a, _) -> a, TreeMap::new));
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1); // A key store is binary.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the real generator. {@link DevCerts#issue} takes shortcuts. */
    private List<Path> issue(NodeRange... ranges) {
        return new DevDirectory(dir, clock).issue(List.of(ranges));
    }
}
