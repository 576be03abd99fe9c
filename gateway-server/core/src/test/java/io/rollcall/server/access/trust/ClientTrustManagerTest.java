package io.rollcall.server.access.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.util.LazyX509Certificate;
import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.access.cert.CertificateRefusedException;
import io.rollcall.server.access.cert.HandshakeFailure;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.config.Settings;
import io.rollcall.server.testing.RsaKeys;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClientTrustManagerTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final CertificateSpec CA = DevCerts.authoritySpec("alpha");

    @TempDir
    private static Path directory;

    private static Settings settings;
    private static GatewayConfig config;
    private static DevNamespace alpha;
    private static DevNamespace beta;

    private final TestClock clock = new TestClock(NOW);
    private final ClientTrustManager trust = TestTrustPolicies.trust(config, clock);

    @BeforeAll
    static void issueCertificates() {
        DevCerts certs = DevCerts.in(directory, new TestClock(NOW));
        certs.issue(NodeRange.of("alpha", 1, 1), NodeRange.of("beta", 1, 1));
        GatewayConfig read = ConfigReader.read(certs.configuration(), Map.of());
        settings = read.settings();
        config = read;
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
    }

    private void check(X509Certificate... chain) throws CertificateException {
        trust.checkClientTrusted(chain, "UNKNOWN");
    }

    private static X509Certificate issuedByAlpha(CertificateSpec spec) {
        return alpha.issuer().certificate(spec).certificate();
    }

    static Stream<Arguments> goodCertificates() {
        CertificateSpec nodeSpec = alpha.nodeSpec(1);
        return Stream.of(
                Arguments.of("a node", nodeSpec),
                Arguments.of("no extendedKeyUsage", nodeSpec.purposes()),
                Arguments.of(
                        "serverAuth and clientAuth",
                        nodeSpec.purposes(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth)),
                Arguments.of("an additional DNS SAN", nodeSpec.host("node-1.example")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("goodCertificates")
    void aValidClientCertificate_isAccepted(String description, CertificateSpec spec) {
        assertThatCode(() -> check(issuedByAlpha(spec))).doesNotThrowAnyException();
    }

    @Test
    void aKnownChain_isNotParsedAgain_butItsExpiryIsChecked() throws Exception {
        X509Certificate leaf = issuedByAlpha(alpha.nodeSpec(1));
        check(leaf);
        LazyX509Certificate reconnecting = new LazyX509Certificate(leaf.getEncoded());

        check(reconnecting);

        assertThat(reconnecting).extracting("wrapped").isNull();
        clock.advance(Duration.between(NOW, leaf.getNotAfter().toInstant()).plusSeconds(1));
        assertThatThrownBy(() -> check(reconnecting)).hasMessageContaining("expired");
    }

    @Test
    void theBytesOfAKnownChain_areRefused_ifTheyAreDividedDifferently() throws Exception {
        byte[] leaf = issuedByAlpha(alpha.nodeSpec(1)).getEncoded();
        check(new LazyX509Certificate(leaf));

        assertThatThrownBy(() -> check(
                        new LazyX509Certificate(Arrays.copyOf(leaf, 100)),
                        new LazyX509Certificate(Arrays.copyOfRange(leaf, 100, leaf.length))))
                .hasMessageContaining("cannot be parsed");
    }

    static Stream<Arguments> badCertificates() {
        CertificateSpec node = alpha.nodeSpec(1);
        CertificateSpec nameless = node.withoutNames();
        String nodeUri = alpha.name().node(1);
        return Stream.of(
                Arguments.of("two URIs", node.uri(alpha.name().node(2)), "exactly one URI SAN, found 2"),
                Arguments.of("the same URI twice", node.uri(nodeUri), "exactly one URI SAN, found 2"),
                Arguments.of("no URI", nameless.host("x.example"), "exactly one URI SAN, found 0"),
                Arguments.of("no SAN", nameless, "exactly one URI SAN, found 0"),
                Arguments.of("a CA", node.asAuthority(0), "must not be a CA certificate"),
                Arguments.of(
                        "may sign certificates",
                        node.keyUses(KeyUsage.digitalSignature, KeyUsage.keyCertSign),
                        "must not be a CA certificate"),
                Arguments.of("no keyUsage", node.keyUses(), "keyUsage must include digitalSignature"),
                Arguments.of(
                        "other keyUsage",
                        node.keyUses(KeyUsage.keyEncipherment),
                        "keyUsage must include digitalSignature"),
                Arguments.of("serverAuth only", node.purposes(KeyPurposeId.id_kp_serverAuth), "clientAuth"),
                Arguments.of(
                        "percent-encoding", nameless.uri(nodeUri.replace("alpha", "alph%61")), "expected spiffe://"),
                Arguments.of(
                        "dot segment",
                        nameless.uri(alpha.name().operator("..")),
                        "must not contain a '.' or '..' segment"),
                Arguments.of(
                        "other trust domain",
                        nameless.uri(nodeUri.replace(DevCerts.TRUST_DOMAIN, "other.example")),
                        "unknown trust domain"),
                Arguments.of(
                        "unknown namespace",
                        nameless.uri(nodeUri.replace("alpha", "gamma")),
                        "unknown trust domain or namespace"),
                Arguments.of("beta's identity issued by alpha's CA", beta.nodeSpec(1), "not issued by a CA"),
                Arguments.of(
                        "expired",
                        node.validity(NOW.minus(Duration.ofDays(2)), NOW.minusSeconds(1)),
                        "expired on 2029-12-31T23:59:59Z"),
                Arguments.of(
                        "not yet valid",
                        node.validity(NOW.plusSeconds(1), NOW.plusSeconds(60)),
                        "is not valid before 2030-01-01T00:00:01Z"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("badCertificates")
    void anyOtherCertificate_isRefused(String description, CertificateSpec spec, String message) {
        assertThatThrownBy(() -> check(issuedByAlpha(spec)))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining(message);
    }

    /**
     * Verifies that changing a certificate's fingerprint does not bypass the blocklist. ECDSA signatures are malleable:
     * negating the {@code s} value yields an equally valid certificate with a different fingerprint. The blocklist must
     * therefore match on the serial number.
     */
    @Test
    void aBlockedCertificate_isRefused_alsoWithItsSignatureRewritten_andARenewedOneIsNot() throws Exception {
        X509Certificate stolen = alpha.node(1).credential().certificate();
        X509Certificate rewritten = withNegatedSignature(stolen);
        check(rewritten);
        String serial = stolen.getSerialNumber().toString(16);
        TrustPolicies policies = TestTrustPolicies.of(
                config,
                clock,
                (holder, serialNumber) -> (holder + "/" + serialNumber).equals("alpha/node/1/" + serial));
        ClientTrustManager blocking = new ClientTrustManager(policies, clock);
        for (X509Certificate presented : List.of(stolen, rewritten)) {
            assertThatThrownBy(() -> blocking.validate(new X509Certificate[] {presented}))
                    .isInstanceOfSatisfying(
                            CertificateRefusedException.class,
                            refused ->
                                    assertThat(refused.reason()).isEqualTo(HandshakeFailure.Reason.CERTIFICATE_BLOCKED))
                    .hasMessageContaining("blocked by an administrator");
        }
        X509Certificate renewed = issuedByAlpha(alpha.nodeSpec(1));
        assertThat(blocking.validate(new X509Certificate[] {renewed}).id().caller())
                .hasToString("alpha/node/1");
    }

    private static X509Certificate withNegatedSignature(X509Certificate certificate) throws Exception {
        ASN1Sequence numbers = ASN1Sequence.getInstance(certificate.getSignature());
        BigInteger order = ((ECPublicKey) alpha.issuer().authority().getPublicKey())
                .getParams()
                .getOrder();
        BigInteger negated =
                order.subtract(ASN1Integer.getInstance(numbers.getObjectAt(1)).getValue());
        byte[] signature =
                new DERSequence(new ASN1Encodable[] {numbers.getObjectAt(0), new ASN1Integer(negated)}).getEncoded();
        ASN1Sequence certificateFields = ASN1Sequence.getInstance(certificate.getEncoded());
        byte[] rewritten = new DERSequence(new ASN1Encodable[] {
                    certificateFields.getObjectAt(0), certificateFields.getObjectAt(1), new DERBitString(signature)
                })
                .getEncoded();
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(rewritten));
    }

    @Test
    void anotherCaWithTheSameName_isNotTrusted() {
        CertificateAuthority sameNameCa = CertificateAuthority.selfSigned(CA, clock);
        X509Certificate forged = sameNameCa.certificate(alpha.nodeSpec(1)).certificate();

        assertThatThrownBy(() -> check(forged)).hasMessageContaining("not issued by a CA");
    }

    @Test
    void aChain_mayIncludeAnIntermediateAndTheRoot() throws Exception {
        CertificateAuthority root = CertificateAuthority.selfSigned(CA.asAuthority(1), clock);
        CertificateAuthority intermediate =
                new CertificateAuthority(root.certificate(DevCerts.authoritySpec("middle")), clock);
        X509Certificate node = intermediate.certificate(alpha.nodeSpec(1)).certificate();
        ClientTrustManager rootTrust = load(true, bundle(root.credential()));

        rootTrust.checkClientTrusted(
                new X509Certificate[] {node, intermediate.authority(), root.authority()}, "UNKNOWN");
        assertThatThrownBy(() -> rootTrust.checkClientTrusted(new X509Certificate[] {node}, "UNKNOWN"))
                .hasMessageContaining("not issued by a CA");
    }

    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA", "RSASSA-PSS", "Ed25519"})
    void aCaOfAnyKeyType_validatesOnlyCertificatesThatItSigned(String algorithm) throws Exception {
        CertificateSpec spec = CA.keys(newKeys(algorithm));
        CertificateAuthority authority = CertificateAuthority.selfSigned(spec, clock);
        ClientTrustManager caTrust = load(true, bundle(authority.credential()));
        X509Certificate node = authority.certificate(alpha.nodeSpec(1)).certificate();
        CertificateSpec otherKeys = CA.keys(newKeys(algorithm));
        X509Certificate forged = CertificateAuthority.selfSigned(otherKeys, clock)
                .certificate(alpha.nodeSpec(1))
                .certificate();

        assertThatCode(() -> caTrust.checkClientTrusted(new X509Certificate[] {node}, "UNKNOWN"))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> caTrust.checkClientTrusted(new X509Certificate[] {forged}, "UNKNOWN"))
                .hasMessageContaining("not issued by a CA");
    }

    private static KeyPair newKeys(String algorithm) throws Exception {
        return algorithm.startsWith("RSA")
                ? RsaKeys.generate(algorithm, 2048)
                : KeyPairGenerator.getInstance(algorithm).generateKeyPair();
    }

    @Test
    void aLeafCertificate_cannotIssueCertificates() {
        Credential nodeCredential = alpha.issuer().certificate(alpha.nodeSpec(1));
        X509Certificate forged = new CertificateAuthority(nodeCredential, clock)
                .certificate(alpha.nodeSpec(2))
                .certificate();

        assertThatThrownBy(() -> check(forged, nodeCredential.certificate()))
                .hasMessageContaining(
                        "'CN=node-1,O=alpha' in the certification path violates a constraint: CA key usage");
    }

    @Test
    void anActiveCaThatExpires_isNoLongerTrusted() {
        X509Certificate outlivesItsCa = issuedByAlpha(alpha.nodeSpec(1).validity(NOW, NOW.plus(Duration.ofDays(40))));
        clock.advance(Duration.ofDays(31));

        assertThatThrownBy(() -> check(outlivesItsCa))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("development' expired on 2030-01-31");
    }

    @Test
    void theAcceptedIssuers_revealNoTenant() {
        assertThat(trust.getAcceptedIssuers()).isEmpty();
    }

    @Test
    void serverCertificates_areAlwaysRefused() {
        X509Certificate[] chain = {issuedByAlpha(alpha.nodeSpec(1))};

        assertThatThrownBy(() -> trust.checkServerTrusted(chain, "UNKNOWN"))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("validates only client certificates");
    }

    private static ClientTrustManager load(boolean dev, Path bundle) {

        GatewayConfig production = new GatewayConfig(
                settings.with(Setting.DEV, dev),
                config.namespaces(),
                config.ownSettings(),
                config.explicitTimeouts(),
                config.directory());
        return TestTrustPolicies.trust(
                TestTrustPolicies.withFiles(production, Map.of("trust-bundle", bundle)), new TestClock(NOW));
    }

    private static Path file(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content);
    }

    private static Path bundle(Credential credential) throws IOException {
        return file("bundle.pem", credential.certificatePem());
    }

    private Path bundleOf(CertificateSpec ca) throws IOException {
        return bundle(CertificateAuthority.selfSigned(ca, clock).credential());
    }

    @Test
    void aDevelopmentCa_isRefusedAtStart_unlessDev() throws Exception {
        Path bundle = bundleOf(CA);

        assertThatCode(() -> load(true, bundle)).doesNotThrowAnyException();
        assertThatThrownBy(() -> load(false, bundle))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("trust bundle of alpha: " + bundle)
                .hasMessageContaining("set dev: true");
    }

    @Test
    void aProductionCa_isTrustedWithoutDevMode() throws Exception {
        CertificateAuthority tenantCa = CertificateAuthority.selfSigned(CA.subject("CN=CA of alpha"), clock);
        ClientTrustManager tenantTrust = load(false, bundle(tenantCa.credential()));
        X509Certificate[] node = {tenantCa.certificate(alpha.nodeSpec(1)).certificate()};

        assertThatCode(() -> tenantTrust.checkClientTrusted(node, "UNKNOWN")).doesNotThrowAnyException();
    }

    @Test
    void i3_anExpiredCa_isLoadedAtStart_butItsCertificatesAreRefused() throws Exception {
        CertificateAuthority expired = CertificateAuthority.selfSigned(
                CA.subject("CN=x").validity(NOW.minus(Duration.ofDays(2)), NOW.minusSeconds(1)), new TestClock(NOW));
        ClientTrustManager restarted = load(false, bundle(expired.credential()));
        X509Certificate[] chain = {
            expired.certificate(alpha.nodeSpec(1).validity(NOW.minusSeconds(9), NOW.plusSeconds(9)))
                    .certificate()
        };

        assertThatThrownBy(() -> restarted.validate(chain)).hasMessage("the CA 'CN=x' expired on 2029-12-31T23:59:59Z");
    }

    @Test
    void aBundleWithoutCa_isAnErrorAtStart() throws Exception {
        Path leaf = bundle(alpha.node(1).credential());
        assertThatThrownBy(() -> load(false, leaf)).hasMessageContaining("is not a CA");
        Path empty = file("empty.pem", "");
        assertThatThrownBy(() -> load(false, empty)).hasMessageContaining(empty + " contains no certificate");
        Path garbage = file("garbage.pem", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");
        assertThatThrownBy(() -> load(false, garbage)).hasMessageContaining(garbage + " is damaged");
        Path absent = directory.resolve("absent.pem");
        assertThatThrownBy(() -> load(false, absent))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(absent + " cannot be read (No such file or directory); check");
    }
}
