package io.rollcall.server.access.cert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.access.trust.ClientTrustManager;
import io.rollcall.server.access.trust.TestTrustPolicies;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.testing.RsaKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.security.spec.DSAPublicKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how certification paths are built and validated. The cases cover chains in any order, duplicate and unrelated
 * certificates, multiple paths, weak algorithms and CA constraints. The fixture has two root CAs, a current one and an
 * old one, each with a path length constraint of 1.
 */
class ClientChainTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final TestClock CLOCK = new TestClock(NOW);

    @TempDir
    private static Path directory;

    private static GatewayConfig config;
    private static DevNamespace alpha;
    private static CertificateAuthority root;
    private static CertificateAuthority oldRoot;
    private static CertificateAuthority intermediate;
    /**
     * A second certificate for the {@code intermediate} CA, with the same name and key but signed by {@code oldRoot}.
     */
    private static X509Certificate crossSignedIntermediate;

    private static X509Certificate leaf;

    private int bundleCount;

    @BeforeAll
    static void issueCertificates() throws Exception {
        DevCerts certs = DevCerts.in(directory, CLOCK);
        certs.issue(NodeRange.of("alpha", 1, 1));
        config = ConfigReader.read(certs.configuration(), Map.of());
        alpha = certs.namespace("alpha");
        root = CertificateAuthority.selfSigned(ca("root").asAuthority(1), CLOCK);
        oldRoot = CertificateAuthority.selfSigned(ca("old root").asAuthority(1), CLOCK);
        KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
        intermediate = new CertificateAuthority(root.certificate(ca("middle").keys(keys)), CLOCK);
        crossSignedIntermediate = oldRoot.certificate(ca("middle").keys(keys)).certificate();
        leaf = intermediate.certificate(alpha.nodeSpec(1)).certificate();
    }

    private static CertificateSpec ca(String name) {
        return DevCerts.authoritySpec(name).subject("CN=" + name);
    }

    private static CertificateAuthority intermediateCa(CertificateAuthority issuer, CertificateSpec spec) {
        return new CertificateAuthority(issuer.certificate(spec), CLOCK);
    }

    private ClientTrustManager trusting(CertificateAuthority... authorities) throws Exception {
        return trusting(Optional.empty(), authorities);
    }

    private Path writeBundle(CertificateAuthority... authorities) throws Exception {
        StringBuilder pem = new StringBuilder();
        for (CertificateAuthority authority : authorities) {
            pem.append(authority.credential().certificatePem());
        }
        return Files.writeString(directory.resolve("bundle-" + ++bundleCount + ".pem"), pem);
    }

    private ClientTrustManager trusting(Optional<Path> crl, CertificateAuthority... authorities) throws Exception {
        Path bundle = writeBundle(authorities);

        Map<String, Path> files = new HashMap<>(Map.of("trust-bundle", bundle));
        crl.ifPresent(file -> files.put("crl", file));
        return TestTrustPolicies.trust(TestTrustPolicies.withFiles(config, files), CLOCK);
    }

    private static void assertAccepted(ClientTrustManager trust, X509Certificate... sent) {
        assertThatCode(() -> trust.validate(sent)).doesNotThrowAnyException();
    }

    private static void assertRefused(
            Reason reason, String message, ClientTrustManager trust, X509Certificate... sent) {
        assertThatThrownBy(() -> trust.validate(sent))
                .isInstanceOfSatisfying(
                        CertificateRefusedException.class,
                        refused -> assertThat(refused.reason())
                                .as(refused.getMessage())
                                .isEqualTo(reason))
                .hasMessageContaining(message);
    }

    static Stream<Arguments> orders() {
        X509Certificate unrelated =
                CertificateAuthority.selfSigned(ca("junk"), CLOCK).authority();
        X509Certificate sameNameCa =
                CertificateAuthority.selfSigned(ca("middle"), CLOCK).authority();
        X509Certificate m = intermediate.authority();
        X509Certificate r = root.authority();
        return Stream.of(
                Arguments.of("in order", List.of(m)),
                Arguments.of("with the root", List.of(m, r)),
                Arguments.of("the root first", List.of(r, m)),
                Arguments.of("with duplicates", List.of(leaf, m, leaf, m, r, r)),
                Arguments.of("unrelated certificates first", List.of(unrelated, unrelated, m)),
                Arguments.of("an unrelated certificate last", List.of(m, unrelated)),
                Arguments.of("another CA with the same name first", List.of(sameNameCa, m)),
                Arguments.of(
                        "cross-signed, with the untrusted path first",
                        List.of(crossSignedIntermediate, oldRoot.authority(), m)),
                Arguments.of(
                        "the maximum chain length",
                        Stream.concat(Collections.nCopies(7, unrelated).stream(), Stream.of(m))
                                .toList()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("orders")
    void thePath_isFound_regardlessOfOrderAndExtraCertificates(String description, List<X509Certificate> others)
            throws Exception {
        List<X509Certificate> sent = new ArrayList<>(List.of(leaf));
        sent.addAll(others);
        assertAccepted(trusting(root), sent.toArray(X509Certificate[]::new));
    }

    @Test
    void oneValidPathAmongSeveral_isSufficient() throws Exception {
        ClientTrustManager both = trusting(oldRoot, root);
        assertAccepted(both, leaf, intermediate.authority(), crossSignedIntermediate);
        Path crl = Files.writeString(
                directory.resolve("crl.pem"), TestCrls.of(oldRoot, crossSignedIntermediate) + TestCrls.of(root));
        ClientTrustManager oneRevoked = trusting(Optional.of(crl), oldRoot, root);
        assertAccepted(oneRevoked, leaf, crossSignedIntermediate, intermediate.authority());
        assertRefused(
                Reason.CERTIFICATE_REVOKED,
                "'CN=middle' in the certification path is revoked",
                oneRevoked,
                leaf,
                crossSignedIntermediate);
    }

    @Test
    void trustAnchorsWithTheSameName_areAllTried() throws Exception {
        CertificateAuthority[] generations = new CertificateAuthority[12];
        for (int i = 0; i < generations.length; i++) {
            generations[i] = CertificateAuthority.selfSigned(ca("rotated daily"), CLOCK);
        }
        ClientTrustManager trust = trusting(generations);
        for (CertificateAuthority generation : generations) {
            assertAccepted(trust, generation.certificate(alpha.nodeSpec(1)).certificate());
        }
    }

    /**
     * The client sends eight CA certificates that all have the same name and no key identifiers. Each of them could
     * have issued any of the others. An unbounded search would try 1680 certification paths, none of which is valid.
     */
    @Test
    void thePathSearch_isBounded() throws Exception {
        CertificateSpec anonymous = ca("maze").withoutKeyIdentifiers();
        List<X509Certificate> maze = new ArrayList<>();
        CertificateAuthority issuer = CertificateAuthority.selfSigned(anonymous, CLOCK);
        maze.add(issuer.certificate(alpha.nodeSpec(1).withoutKeyIdentifiers()).certificate());
        for (int i = 0; i < 8; i++) {
            maze.add(CertificateAuthority.selfSigned(anonymous, CLOCK).authority());
        }
        CertificateAuthority sameNameCa = CertificateAuthority.selfSigned(anonymous, CLOCK);
        assertThat(signatures(load(root), maze)).isZero();
        assertThat(signatures(load(sameNameCa), maze)).isEqualTo(8);
        assertRefused(
                Reason.CERTIFICATE_UNTRUSTED,
                "not issued by a CA",
                trusting(sameNameCa),
                maze.toArray(X509Certificate[]::new));
    }

    /** Returns the number of signatures on all candidate paths, which is the work that a handshake can cause. */
    private static int signatures(TrustBundle bundle, List<X509Certificate> sent) {
        return new CandidatePaths(sent, bundle)
                .candidates().stream()
                        .mapToInt(candidate -> candidate.path().size())
                        .sum();
    }

    private TrustBundle load(CertificateAuthority... authorities) throws Exception {
        return TrustBundle.load("trust bundle of alpha", InputFile.onDisk(writeBundle(authorities)), true);
    }

    private static CertificateAuthority[] generate(int count, CertificateSpec spec) {
        return Stream.generate(() -> CertificateAuthority.selfSigned(spec, CLOCK))
                .limit(count)
                .toArray(CertificateAuthority[]::new);
    }

    @Test
    void i4_theNumberOfCas_isLimited_andDoesNotDetermineTheCostOfAHandshake() throws Exception {
        CertificateAuthority[] all = generate(101, ca("same"));
        assertThatThrownBy(() -> load(all)).hasMessageContaining("contains 101 CAs (expected: at most 100); remove");

        CertificateAuthority[] largest = Arrays.copyOf(all, 100);
        TrustBundle bundle = load(largest);
        CertificateSpec node = alpha.nodeSpec(1);
        X509Certificate identified = all[99].certificate(node).certificate();
        X509Certificate unidentified =
                all[100].certificate(node.withoutKeyIdentifiers()).certificate();
        assertThat(signatures(bundle, List.of(identified))).isEqualTo(1);
        assertThat(signatures(bundle, List.of(all[100].certificate(node).certificate())))
                .isZero();
        assertThat(signatures(bundle, List.of(unidentified))).isEqualTo(8);
        ClientTrustManager trust = trusting(largest);
        assertAccepted(trust, identified);
        assertRefused(
                Reason.CERTIFICATE_UNTRUSTED,
                "issue certificates with an authority key identifier",
                trust,
                unidentified);
    }

    @Test
    void i4_casThatKeyIdentifiersCannotDistinguish_areLimited() throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
        for (CertificateSpec spec :
                List.of(ca("same").withoutKeyIdentifiers(), ca("same").keys(keys))) {
            CertificateAuthority[] all = generate(5, spec);
            assertThatThrownBy(() -> load(all))
                    .hasMessageContaining(
                            "'CN=same' is the name of 5 CAs whose subject key identifiers are equal or missing (expected: at most 4)");
            assertAccepted(
                    trusting(Arrays.copyOf(all, 4)),
                    all[3].certificate(alpha.nodeSpec(1)).certificate());
        }
    }

    /** Returns a key pair that has only a public key. The modulus is an arbitrary odd number of the given size. */
    private static KeyPair rsaPublicKey(int bits, int exponentBits) throws Exception {
        RSAPublicKeySpec spec =
                new RSAPublicKeySpec(BigInteger.ONE.setBit(bits - 1), BigInteger.ONE.setBit(exponentBits - 1));
        return new KeyPair(KeyFactory.getInstance("RSA").generatePublic(spec), null);
    }

    static Stream<Arguments> oversizedCertificates() throws Exception {
        KeyPair longModulus = rsaPublicKey(8193, 17);
        KeyPair longExponent = rsaPublicKey(2048, 33);
        BigInteger two = BigInteger.TWO;
        KeyPair longDsa = new KeyPair(
                KeyFactory.getInstance("DSA").generatePublic(new DSAPublicKeySpec(two, two.setBit(3072), two, two)),
                null);
        String[] hosts = Collections.nCopies(100, "rollcall.dev").toArray(String[]::new);
        return Stream.of(
                oversized("8193 bits in its RSA key", spec -> spec.keys(longModulus)),
                oversized("33 bits in its RSA exponent", spec -> spec.keys(longExponent)),
                oversized("3073 bits in its DSA key", spec -> spec.keys(longDsa)),
                oversized("bytes of name constraints", spec -> spec.extension(permittedUris(hosts))),
                oversized(
                        "bytes of certificate policies",
                        spec -> spec.extension(new Extension(
                                new ASN1ObjectIdentifier(Extensions.CERTIFICATE_POLICIES), false, new byte[1025]))),
                oversized(
                        "bytes of policy mappings",
                        spec -> spec.extension(new Extension(
                                new ASN1ObjectIdentifier(Extensions.POLICY_MAPPINGS), false, new byte[257]))));
    }

    private static Arguments oversized(String message, UnaryOperator<CertificateSpec> change) {
        return Arguments.of(message + " (expected: at most ", change);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("oversizedCertificates")
    void i4_aCertificateOverALimit_isNeverUsedForValidation(String message, UnaryOperator<CertificateSpec> change)
            throws Exception {
        ClientTrustManager trust = trusting(root);
        assertRefused(
                Reason.CERTIFICATE_PROFILE,
                message,
                trust,
                root.certificate(change.apply(alpha.nodeSpec(1))).certificate());

        Credential oversizedCa = root.certificate(change.apply(ca("middle").withoutKeyIdentifiers()));
        assertThatThrownBy(() -> load(new CertificateAuthority(oversizedCa, CLOCK)))
                .hasMessageContaining(message);
        assertThat(signatures(load(root), List.of(leaf, oversizedCa.certificate())))
                .isZero();
        assertRefused(Reason.CERTIFICATE_UNTRUSTED, message, trust, leaf, oversizedCa.certificate());
        assertAccepted(trust, leaf, oversizedCa.certificate(), intermediate.authority());
    }

    @Test
    void i4_theNumberOfNames_isLimitedOnlyUnderNameConstraints() throws Exception {
        CertificateSpec node = alpha.nodeSpec(1); // This has two names.
        for (int i = 0; i < 99; i++) {
            node = node.host("a.example");
        }
        CertificateAuthority named =
                CertificateAuthority.selfSigned(ca("named").extension(permittedUris("rollcall.dev")), CLOCK);
        CertificateAuthority between = intermediateCa(root, ca("between").extension(permittedUris("rollcall.dev")));
        ClientTrustManager trust = trusting(root, named);
        String message = "has 101 subject alternative names (expected: at most 100)";
        assertAccepted(trust, root.certificate(node).certificate());
        assertRefused(
                Reason.CERTIFICATE_CONSTRAINT,
                message,
                trust,
                named.certificate(node).certificate());
        assertRefused(
                Reason.CERTIFICATE_CONSTRAINT,
                message,
                trust,
                between.certificate(node).certificate(),
                between.authority());
    }

    @Test
    void aMalformedChain_isRefusedWithASpecificReason() throws Exception {
        ClientTrustManager trust = trusting(root);
        X509Certificate[] many = Collections.nCopies(10, leaf).toArray(X509Certificate[]::new);
        assertRefused(Reason.CERTIFICATE_CHAIN_TOO_LONG, "expected at most 9 certificates, found 10", trust, many);
        assertRefused(
                Reason.CERTIFICATE_ORDER,
                "the chain starts with a CA certificate",
                trust,
                intermediate.authority(),
                leaf);
        assertRefused(
                Reason.CERTIFICATE_PROFILE,
                "must not be a CA certificate",
                trust,
                intermediate.authority(),
                root.authority());
        assertRefused(Reason.CERTIFICATE_MISSING, "the client presented no certificate", trust);
    }

    @Test
    void theTrustAnchorsPathLengthConstraint_isEnforced() throws Exception {
        CertificateAuthority strict = CertificateAuthority.selfSigned(ca("strict"), CLOCK);
        CertificateAuthority intermediateIssuer = intermediateCa(strict, ca("between"));
        X509Certificate node = intermediateIssuer.certificate(alpha.nodeSpec(1)).certificate();
        assertRefused(
                Reason.CERTIFICATE_CONSTRAINT,
                "the CA 'CN=strict' permits at most 0 intermediate CAs (pathLenConstraint), but the certification path has 1",
                trusting(strict),
                node,
                intermediateIssuer.authority());
        assertAccepted(trusting(strict), strict.certificate(alpha.nodeSpec(1)).certificate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollcall.dev", ".dev"})
    void namesThatACaPermits_areAccepted(String host) throws Exception {
        CertificateAuthority named = CertificateAuthority.selfSigned(ca("named").extension(permittedUris(host)), CLOCK);
        assertAccepted(trusting(named), named.certificate(alpha.nodeSpec(1)).certificate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"other.example", ".rollcall.dev", "dev"})
    void nameConstraints_areEnforcedForTrustAnchorsAndIntermediates(String host) throws Exception {
        CertificateAuthority named = CertificateAuthority.selfSigned(ca("named").extension(permittedUris(host)), CLOCK);
        CertificateAuthority intermediateIssuer =
                intermediateCa(root, ca("between").extension(permittedUris(host)));
        assertRefused(
                Reason.CERTIFICATE_CONSTRAINT,
                "the CA 'CN=named' has name constraints that do not permit the names in the certificate"
                        + " 'CN=node-1,O=alpha'",
                trusting(named),
                named.certificate(alpha.nodeSpec(1)).certificate());
        assertRefused(
                Reason.CERTIFICATE_CONSTRAINT,
                "name constraints",
                trusting(root),
                intermediateIssuer.certificate(alpha.nodeSpec(1)).certificate(),
                intermediateIssuer.authority());
    }

    static Stream<Arguments> weakPaths() throws Exception {
        CertificateSpec node = alpha.nodeSpec(1);
        CertificateAuthority rsa =
                CertificateAuthority.selfSigned(ca("rsa").asAuthority(1).keys(RsaKeys.generate(2048)), CLOCK);
        CertificateAuthority shortKey = intermediateCa(root, ca("short").keys(RsaKeys.generate(1024)));
        CertificateAuthority oldHash = intermediateCa(root, ca("sha-1").signedBy("SHA1withECDSA"));
        KeyPair pss = RsaKeys.generate("RSASSA-PSS", 2048);
        CertificateAuthority probabilistic =
                CertificateAuthority.selfSigned(ca("pss").keys(pss), CLOCK);
        return Stream.of(
                Arguments.of(
                        "short leaf key",
                        root,
                        root.certificate(node.keys(RsaKeys.generate(1024))),
                        null,
                        "has an RSA key of 1024 bits (expected: at least 2048)"),
                Arguments.of(
                        "leaf key just below the minimum",
                        root,
                        root.certificate(node.keys(RsaKeys.generate(2040))),
                        null,
                        "has an RSA key of 2040 bits"),
                Arguments.of(
                        "short intermediate CA key",
                        root,
                        shortKey.certificate(node),
                        shortKey,
                        "'CN=short' in the certification path has an RSA key of 1024 bits"),
                Arguments.of(
                        "SHA-1",
                        root,
                        root.certificate(node.signedBy("SHA1withECDSA")),
                        null,
                        "is signed with SHA1withECDSA (expected: SHA-256 or better)"),
                Arguments.of(
                        "SHA-1, RSA",
                        rsa,
                        rsa.certificate(node.signedBy("SHA1withRSA")),
                        null,
                        "is signed with SHA1withRSA"),
                Arguments.of(
                        "SHA-1 on the intermediate CA",
                        root,
                        oldHash.certificate(node),
                        oldHash,
                        "'CN=sha-1' in the certification path is signed with SHA1withECDSA"),
                Arguments.of(
                        "MD5",
                        rsa,
                        rsa.certificate(node.signedBy("MD5withRSA")),
                        null,
                        "uses an algorithm that is disabled in this JVM"),
                Arguments.of(
                        "SHA-1 within RSASSA-PSS",
                        probabilistic,
                        probabilistic.certificate(node.signedBy("SHA1withRSAandMGF1")),
                        null,
                        "is signed with RSASSA-PSS"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("weakPaths")
    void aWeakKeyOrSignature_isRefusedAnywhereInThePath(
            String description,
            CertificateAuthority anchor,
            Credential node,
            CertificateAuthority intermediateIssuer,
            String message)
            throws Exception {
        X509Certificate[] sent = intermediateIssuer == null
                ? new X509Certificate[] {node.certificate()}
                : new X509Certificate[] {node.certificate(), intermediateIssuer.authority()};
        assertRefused(Reason.CERTIFICATE_WEAK, message, trusting(anchor), sent);
    }

    @Test
    void aTrustAnchor_mayHaveAWeakSignature_butNotAShortKey() throws Exception {
        CertificateAuthority old = CertificateAuthority.selfSigned(ca("of 2009").signedBy("SHA1withECDSA"), CLOCK);
        assertAccepted(trusting(old), old.certificate(alpha.nodeSpec(1)).certificate());
        CertificateAuthority small = CertificateAuthority.selfSigned(ca("small").keys(RsaKeys.generate(1024)), CLOCK);
        assertThatThrownBy(() -> trusting(small))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("trust bundle of alpha: ")
                .hasMessageContaining("'CN=small' has an RSA key of 1024 bits (expected: at least 2048); use a CA");
    }

    /**
     * Verifies that a forged certificate is always reported as untrusted, even if it is also expired or weak. A more
     * specific TLS alert would reveal to an attacker that the CA name is trusted and the namespace is served.
     */
    @Test
    void aForgedCertificate_isReportedAsUntrusted_despiteOtherFaults() throws Exception {
        ClientTrustManager trust = trusting(root);
        CertificateAuthority sameNameCa =
                CertificateAuthority.selfSigned(ca("root").asAuthority(1), CLOCK);
        CertificateSpec node = alpha.nodeSpec(1);
        CertificateAuthority deep = intermediateCa(sameNameCa, ca("deep").asAuthority(1));
        CertificateAuthority deeper = intermediateCa(deep, ca("deeper"));
        for (X509Certificate[] sent : List.of(
                new X509Certificate[] {
                    sameNameCa
                            .certificate(node.validity(NOW.minus(Duration.ofDays(2)), NOW.minusSeconds(1)))
                            .certificate()
                },
                new X509Certificate[] {
                    sameNameCa
                            .certificate(node.validity(NOW.plusSeconds(9), NOW.plusSeconds(99)))
                            .certificate()
                },
                new X509Certificate[] {
                    sameNameCa.certificate(node.signedBy("SHA1withECDSA")).certificate()
                },
                new X509Certificate[] {
                    sameNameCa.certificate(node.keys(RsaKeys.generate(1024))).certificate()
                },
                new X509Certificate[] {deeper.certificate(node).certificate(), deeper.authority(), deep.authority()})) {
            assertRefused(
                    Reason.CERTIFICATE_UNTRUSTED, "not issued by a CA in the namespace's trust bundle", trust, sent);
        }
    }

    @Test
    void aRefusedCertificate_isDescribedInTruncatedPrintableText() throws Exception {
        CertificateSpec odd = alpha.nodeSpec(1)
                .subject("O=" + "a".repeat(300) + ",CN=x\u202Ey\n")
                .validity(NOW.minusSeconds(9), NOW.minusSeconds(1));
        X509Certificate old = root.certificate(odd).certificate();
        assertThatThrownBy(() -> trusting(root).validate(new X509Certificate[] {old}))
                .isInstanceOfSatisfying(CertificateRefusedException.class, refused -> {
                    PresentedCertificate presented =
                            refused.toHandshakeFailure("127.0.0.1:1").certificate();
                    assertThat(presented.claimedId()).isEqualTo(alpha.name().node(1));
                    assertThat(presented.issuer()).isEqualTo("CN=root");
                    assertThat(presented.serial())
                            .isEqualTo(old.getSerialNumber().toString(16));
                    assertThat(presented.subject())
                            .hasSizeLessThanOrEqualTo(201)
                            .doesNotContain("\u202E", "\n");
                });
    }

    @Test
    void conscryptVerifiesSupportedAlgorithms_andTheJdkTheRest() throws Exception {
        KeyPair pss = RsaKeys.generate("RSASSA-PSS", 2048);
        CertificateAuthority unusual = CertificateAuthority.selfSigned(ca("pss").keys(pss), CLOCK);

        assertThat(SignatureProviders.forChain(List.of(leaf))).isEqualTo("RollcallSignatures");
        assertThat(SignatureProviders.forChain(List.of(leaf, unusual.authority())))
                .isNull();
    }

    private static Extension permittedUris(String... hosts) {
        GeneralSubtree[] subtrees = Stream.of(hosts)
                .map(host -> new GeneralSubtree(new GeneralName(GeneralName.uniformResourceIdentifier, host)))
                .toArray(GeneralSubtree[]::new);
        try {
            return Extension.create(Extension.nameConstraints, true, new NameConstraints(subtrees, null));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
