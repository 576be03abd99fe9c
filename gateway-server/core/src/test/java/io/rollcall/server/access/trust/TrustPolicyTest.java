package io.rollcall.server.access.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.NodeRange;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.server.access.cert.RevocationList;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.access.cert.ValidPath;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.config.ConfigReader;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceConfig;
import io.rollcall.server.tenant.namespace.TestNamespaces;
import io.rollcall.server.testing.BadFile;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.IssuingDistributionPoint;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which trust bundles and CRLs are accepted for a namespace. The namespace alpha has two CAs. */
class TrustPolicyTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    @TempDir
    private Path dir;

    private final TestClock clock = new TestClock(NOW);
    private GatewayConfig config;
    private NamespaceConfig namespace;
    private Path crl;
    private CertificateAuthority first;
    private CertificateAuthority second;
    private X509Certificate issuedByFirst;
    private X509Certificate issuedBySecond;
    private final TrustPolicies policies = new TrustPolicies((_, _) -> false);
    private final TrustPolicyLoader loader =
            TestTrustPolicies.loader(policies, clock, Executors.newSingleThreadScheduledExecutor());
    private TestNamespaces namespaces;
    private TrustMaterial active;

    @BeforeEach
    void setUp() throws IOException {
        DevCerts certs = DevCerts.in(dir, clock);
        certs.issue(NodeRange.of("alpha", 1, 2));
        GatewayConfig gateway = ConfigReader.read(certs.configuration(), Map.of());

        namespaces = new TestNamespaces(new TestNamespaces.Store(), gateway, loader, new Alarms(clock, _ -> {}), clock);
        crl = dir.resolve("alpha/crl.pem");

        config = TestTrustPolicies.withFiles(gateway, Map.of("crl", crl));
        namespace = config.namespaces().getFirst();
        first = certs.namespace("alpha").issuer();
        CertificateSpec another =
                DevCerts.authoritySpec("alpha").subject("CN=second").validity(NOW, NOW.plus(Duration.ofDays(5)));
        second = CertificateAuthority.selfSigned(another, clock);
        issuedByFirst = certs.namespace("alpha").node(1).credential().certificate();
        // This certificate outlives its CA, so that only the expiry of the CA can invalidate it.
        issuedBySecond = second.certificate(
                        certs.namespace("alpha").nodeSpec(2).validity(NOW, NOW.plus(Duration.ofDays(30))))
                .certificate();
        writeBundle(first, second);
        writeCrls(TestCrls.of(first) + TestCrls.of(second));
        load();
    }

    private void writeBundle(CertificateAuthority... authorities) throws IOException {
        StringBuilder pem = new StringBuilder();
        for (CertificateAuthority authority : authorities) {
            pem.append(authority.credential().certificatePem());
        }
        Files.writeString(namespace.paths().get("trust-bundle"), pem);
    }

    private void writeCrls(String pem) throws IOException {
        Files.writeString(crl, pem);
    }

    /** Reloads the trust files. Then simulates a restart, which must accept whatever the reload accepted (I3). */
    private void load() {
        namespaces.importFiles(namespace);
        active = TestTrustPolicies.of(config, clock).find(namespace.name()).material();
        TrustMaterial reloaded = policies.find(namespace.name()).material();
        assertThat(reloaded.bundle().authorities()).isEqualTo(active.bundle().authorities());
        assertThat(reloaded.revocations())
                .usingRecursiveComparison()
                .usingOverriddenEquals()
                .ignoringOverriddenEqualsForTypes(RevocationList.class)
                .ignoringFields("source")
                .isEqualTo(active.revocations());
    }

    private void assertTrusted(X509Certificate certificate) {
        assertThatCode(() -> active.validate(new X509Certificate[] {certificate}, clock.instant()))
                .doesNotThrowAnyException();
    }

    private void assertRefused(X509Certificate certificate, String reason) {
        assertThatThrownBy(() -> active.validate(new X509Certificate[] {certificate}, clock.instant()))
                .hasMessageContaining(reason);
    }

    private void assertLoadFails(String message) {
        assertThatThrownBy(() -> namespaces.importFiles(namespace))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
        active = policies.find(namespace.name()).material();
    }

    @Test
    void aCrl_revokesOnlyTheListedCertificate() throws Exception {
        assertTrusted(issuedByFirst);
        writeCrls(TestCrls.of(first, issuedByFirst) + TestCrls.of(second));
        load();
        assertRefused(issuedByFirst, "revoked by a CRL");
        assertTrusted(issuedBySecond);
    }

    @Test
    void aDerEncodedCrl_isRead() throws Exception {
        String pem = TestCrls.of(first, issuedByFirst);
        Files.write(crl, Base64.getMimeDecoder().decode(pem.replaceAll("-----[A-Z0-9 ]+-----", "")));
        load();
        assertRefused(issuedByFirst, "revoked");
    }

    @Test
    void aRevokedIntermediateCa_isNotTrusted_evenIfItIsInTheBundle() throws Exception {
        CertificateAuthority root =
                CertificateAuthority.selfSigned(DevCerts.authoritySpec("root").asAuthority(1), clock);
        CertificateAuthority intermediate =
                new CertificateAuthority(root.certificate(DevCerts.authoritySpec("middle")), clock);
        X509Certificate node = intermediate
                .certificate(CertificateSpec.client("CN=x", "spiffe://x/ns/alpha/node/1"))
                .certificate();
        writeBundle(root, intermediate);
        writeCrls(TestCrls.of(root));
        load();
        assertTrusted(node);
        writeCrls(TestCrls.of(root, intermediate.authority()));
        load();
        assertRefused(node, "revoked");
    }

    @Test
    void aChain_isValidUntilTheEarliestExpiry_includingTheTrustAnchors() throws Exception {
        assertThat(active.validate(new X509Certificate[] {issuedBySecond}, NOW).validUntilMillis())
                .isEqualTo(NOW.plus(Duration.ofDays(5)).toEpochMilli());
    }

    @Test
    void i3_aCrlFromAnUntrustedCa_isRejected_evenWithTheSameName() throws Exception {
        CertificateAuthority foreign = CertificateAuthority.selfSigned(DevCerts.authoritySpec("beta"), clock);
        writeCrls(TestCrls.of(foreign));
        assertLoadFails(crl + ": the CRL issued by 'CN=Rollcall development CA beta");
        CertificateAuthority sameNameCa = CertificateAuthority.selfSigned(DevCerts.authoritySpec("alpha"), clock);
        writeCrls(TestCrls.of(sameNameCa));
        assertLoadFails("is not signed by a CA in the trust bundle");
    }

    /** Without an active CRL, accepting the damaged CRL would serve the namespace without its revocations. */
    @Test
    void i3_aDamagedCrlOfATrustedCa_isRejected_evenIfNoCrlIsActive() throws Exception {
        byte[] der =
                Base64.getMimeDecoder().decode(TestCrls.of(first, issuedByFirst).replaceAll("-----[^-]+-----", ""));
        der[der.length - 1] ^= 1;
        writeCrls("-----BEGIN X509 CRL-----\n" + Base64.getMimeEncoder().encodeToString(der)
                + "\n-----END X509 CRL-----\n");
        assertThatThrownBy(() -> TrustMaterial.ofNamespace(true, namespace.trustOnDisk(), NOW))
                .hasMessageContaining("names the key of a CA in the trust bundle, but");
    }

    @Test
    void i3_anUnreadableCrl_isRejected() throws Exception {
        String good = TestCrls.of(first);
        writeCrls("");
        assertLoadFails("contains no revocation list");
        writeCrls(good.substring(0, good.length() - 60));
        assertLoadFails("is damaged");
        writeCrls(good + TestCrls.of(second).substring(0, 200));
        assertLoadFails("is damaged");
        Files.delete(crl);
        assertLoadFails(crl + " cannot be read (No such file or directory)");
    }

    /** Customizes a CRL that the first CA issues. */
    private interface CrlCustomizer {
        void customize(X509v2CRLBuilder builder) throws Exception;
    }

    private String buildCrl(CrlCustomizer customizer) throws Exception {
        X509v2CRLBuilder builder = new JcaX509v2CRLBuilder(first.credential().certificate(), Date.from(NOW));
        builder.setNextUpdate(Date.from(NOW.plus(Duration.ofDays(1))));
        customizer.customize(builder);
        ContentSigner signer = new JcaContentSignerBuilder("SHA256withECDSA")
                .build(first.credential().key());
        StringWriter pem = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(pem)) {
            writer.writeObject(builder.build(signer));
        }
        return pem.toString();
    }

    /**
     * A delta or indirect CRL may list only some of a CA's revocations. Treating such a CRL as the complete list would
     * make the other revoked certificates valid again.
     */
    @Test
    void i3_aDeltaOrIndirectCrl_isRejected() throws Exception {
        writeCrls(buildCrl(
                changes -> changes.addExtension(Extension.deltaCRLIndicator, true, new CRLNumber(BigInteger.ONE))));
        assertLoadFails("is a delta or indirect CRL");

        GeneralNames other = new GeneralNames(new GeneralName(new X500Name("CN=another")));
        writeCrls(buildCrl(indirect -> indirect.addCRLEntry(
                issuedByFirst.getSerialNumber(),
                Date.from(NOW),
                new Extensions(new Extension(Extension.certificateIssuer, true, other.getEncoded())))));
        assertLoadFails("is a delta or indirect CRL");
    }

    @Test
    void i3_aPartitionedCrl_isApplied_andOtherCrlsOfItsCaDoNotReplaceIt() throws Exception {
        writeCrls(buildCrl(part -> {
            part.addExtension(
                    Extension.issuingDistributionPoint,
                    true,
                    new IssuingDistributionPoint(null, true, false, null, false, false));
            part.addCRLEntry(issuedByFirst.getSerialNumber(), Date.from(NOW), CRLReason.keyCompromise);
        }));
        load();
        assertRefused(issuedByFirst, "revoked");

        clock.advance(Duration.ofHours(1));
        writeCrls(TestCrls.of(first));
        assertLoadFails("lacks the CRL");
    }

    @Test
    void i3_anUnverifiedDeltaCrl_isRejected() throws Exception {
        writeBundle(second);
        writeCrls(TestCrls.of(second)
                + buildCrl(crl -> crl.addExtension(Extension.deltaCRLIndicator, true, new CRLNumber(BigInteger.ONE))));
        assertLoadFails("is a delta or indirect CRL");
    }

    @Test
    void i3_aCrlDatedInTheFuture_isRejected() throws Exception {
        TestClock ahead = new TestClock(NOW.plusSeconds(60));
        writeCrls(TestCrls.of(new CertificateAuthority(first.credential(), ahead)));
        assertLoadFails("is dated in the future");
    }

    @Test
    void i3_aCrlOlderThanTheActiveOne_isRejected_andRevocationsRemain() throws Exception {
        writeCrls(TestCrls.numbered(first, 7, issuedByFirst) + TestCrls.of(second));
        load();
        writeCrls(TestCrls.numbered(first, 6) + TestCrls.of(second));
        assertLoadFails("the CRL issued by 'CN=Rollcall development CA alpha, OU=Rollcall development'"
                + " is older (number 6, issued ");
        assertRefused(issuedByFirst, "revoked");

        writeCrls(TestCrls.numbered(first, 7) + TestCrls.of(second));
        assertLoadFails("could be accepted again");

        clock.advance(Duration.ofSeconds(1));
        writeCrls(TestCrls.numbered(first, 7) + TestCrls.of(second));
        load(); // The date decides between CRLs that have the same number.
        assertTrusted(issuedByFirst);
    }

    @Test
    void i3_aFileThatOmitsTheRevocationsOfATrustedCa_isRejected_untilThatCaIsRemoved() throws Exception {
        writeCrls(TestCrls.of(first, issuedByFirst) + TestCrls.of(second));
        load();
        writeCrls(TestCrls.of(second));
        assertLoadFails("lacks the CRL of 'CN=Rollcall development CA alpha");
        assertRefused(issuedByFirst, "revoked");

        writeBundle(second);
        load();
        assertThat(active.revocations().crls()).hasSize(1);
    }

    @Test
    void i3_crlsWithoutNumbers_areComparedByDate() throws Exception {
        clock.advance(Duration.ofHours(1));
        writeCrls(TestCrls.numbered(first, 7, issuedByFirst));
        load();
        TestClock before = new TestClock(clock.instant().minusSeconds(60));
        writeCrls(TestCrls.of(new CertificateAuthority(first.credential(), before)));
        assertLoadFails("is older (issued ");
    }

    @Test
    void aLowerCrlNumber_isAccepted_withANewerCrlOrFromAnotherCa() throws Exception {
        writeCrls(TestCrls.numbered(first, 7, issuedByFirst));
        load();
        writeCrls(TestCrls.numbered(first, 5)
                + TestCrls.numbered(first, 8, issuedByFirst)
                + TestCrls.numbered(second, 1));
        load();
        assertRefused(issuedByFirst, "revoked");

        // A CA that is recreated with the same name and new keys restarts its CRL numbers.
        CertificateAuthority recreated = CertificateAuthority.selfSigned(DevCerts.authoritySpec("alpha"), clock);
        writeBundle(recreated, second);
        writeCrls(TestCrls.numbered(recreated, 1));
        load();
        assertThat(active.revocations().crls()).hasSize(1);
    }

    @Test
    void anOutdatedCrl_isApplied_andReportsItsNextUpdate() throws Exception {
        clock.advance(Duration.ofDays(6)); // The second CA's CRL is outdated after 5 days, when that CA expires.
        writeCrls(TestCrls.of(second, issuedByFirst, issuedBySecond));
        load();

        assertThat(active.revocations().nextUpdate())
                .hasValueSatisfying(due -> assertThat(due).isBefore(clock.instant()));
        assertThat(active.revocations().firstRevoked(List.of(issuedBySecond, second.authority())))
                .contains(issuedBySecond);
    }

    @Test
    void i3_aNewBundleWithOnlyExpiredCas_isRejected() throws Exception {
        writeBundle(first);
        load();
        clock.advance(Duration.ofDays(6));
        writeBundle(second);
        assertLoadFails("'CN=second' expired on 2030-01-06T00:00:00Z; renew the CA certificate");
        Files.writeString(
                namespace.paths().get("trust-bundle"),
                BadFile.expiredCaPem() + second.credential().certificatePem());
        assertLoadFails(
                "expired on 2030-01-06T00:00:00Z, and all other CAs in the file have expired too; add a valid CA certificate");
    }

    @Test
    void anExpiredCaAmongValidCas_isLoadedButNotTrusted() throws Exception {
        clock.advance(Duration.ofDays(6));
        load();
        assertTrusted(issuedByFirst);
        assertRefused(issuedBySecond, "the CA 'CN=second' expired");
        assertThat(active.bundle().describeExpired(clock.instant()))
                .containsExactly("'CN=second' on 2030-01-06T00:00:00Z");
        assertThat(active.bundle().describeExpired(NOW)).isEmpty();
    }

    @Test
    void i2_anExpiredActiveCa_doesNotBlockKeyRevocation() throws Exception {
        clock.advance(Duration.ofDays(6)); // The second CA has expired.
        Files.writeString(namespace.paths().get("jwks"), "{\"keys\":[]}");
        load();
        assertTrusted(issuedByFirst);
        assertRefused(issuedBySecond, "the CA 'CN=second' expired");
    }

    @Test
    void i2_expiryOfTheOnlyCa_doesNotBlockKeyRevocation() throws Exception {
        writeBundle(second);
        writeCrls(TestCrls.of(second));
        load();
        clock.advance(Duration.ofDays(6));
        Files.writeString(namespace.paths().get("jwks"), "{\"keys\":[]}");
        load();
        assertThat(policies.usableKeyCount(namespace.name())).isZero();
    }

    @Test
    void i2_theCrlOfARemovedCa_doesNotBlockItsRemoval() throws Exception {
        writeBundle(first);
        load();
        assertRefused(issuedBySecond, "not issued by a CA");
        assertTrusted(issuedByFirst);
    }

    @Test
    void i3_removingTheLastValidCa_takesEffect_andSurvivesARestart() throws Exception {
        clock.advance(Duration.ofDays(6));
        writeBundle(second);
        load();
        assertRefused(issuedByFirst, "not issued by a CA");
    }

    @Test
    void i3_aCaReplacedByOneOfTheSameName_isRetired_despiteItsCrl() throws Exception {
        CertificateAuthority recreated = CertificateAuthority.selfSigned(DevCerts.authoritySpec("alpha"), clock);
        X509Certificate node = recreated
                .certificate(CertificateSpec.client("CN=x", "spiffe://x/ns/alpha/node/1"))
                .certificate();
        writeBundle(recreated);
        writeCrls(TestCrls.of(first, node)); // The retired CA used the same serial number.
        load();
        assertRefused(issuedByFirst, "not issued by a CA");
        assertTrusted(node);
    }

    @Test
    void i2_theCrlOfARemovedIntermediateCa_staysInEffect() throws Exception {
        CertificateAuthority root =
                CertificateAuthority.selfSigned(DevCerts.authoritySpec("root").asAuthority(1), clock);
        CertificateAuthority intermediate =
                new CertificateAuthority(root.certificate(DevCerts.authoritySpec("middle")), clock);
        X509Certificate node = intermediate
                .certificate(CertificateSpec.client("CN=x", "spiffe://x/ns/alpha/node/1"))
                .certificate();
        writeBundle(root, intermediate);
        writeCrls(TestCrls.of(intermediate, node));
        load();
        writeBundle(root);
        load();
        assertThatThrownBy(() -> active.validate(new X509Certificate[] {node, intermediate.authority()}, NOW))
                .hasMessageContaining("revoked");
    }

    @Test
    void i2_theCrlOfARemovedIntermediateCa_staysInEffect_ifItsSuccessorHasTheSameName() throws Exception {
        CertificateAuthority root =
                CertificateAuthority.selfSigned(DevCerts.authoritySpec("root").asAuthority(1), clock);
        CertificateAuthority old = new CertificateAuthority(root.certificate(DevCerts.authoritySpec("middle")), clock);
        CertificateAuthority rekeyed =
                new CertificateAuthority(root.certificate(DevCerts.authoritySpec("middle")), clock);
        X509Certificate node = old.certificate(CertificateSpec.client("CN=x", "spiffe://x/ns/alpha/node/1"))
                .certificate();
        X509Certificate[] chain = {node, old.authority()};
        writeBundle(root, rekeyed);
        writeCrls(TestCrls.of(old));
        load();
        ValidPath beforeRevocation = active.validate(chain, NOW);

        writeCrls(TestCrls.of(old, node));
        load();
        assertThatThrownBy(() -> active.validate(chain, NOW)).hasMessageContaining("revoked");
        assertThat(beforeRevocation.isStillValid(active, chain, NOW)).isFalse();
    }

    @Test
    void i4_theNumberOfCrls_andOfTheirPossibleSigners_isLimited() throws Exception {
        writeCrls(TestCrls.of(first).repeat(101));
        assertLoadFails("contains 101 CRLs (expected: at most 100)");

        writeCrls(buildCrl(_ -> {}));
        writeBundle(Stream.generate(() -> CertificateAuthority.selfSigned(DevCerts.authoritySpec("alpha"), clock))
                .limit(5)
                .toArray(CertificateAuthority[]::new));
        assertLoadFails("matches 5 CAs by name (expected: at most 4); issue the CRL with an authority key identifier");
    }

    @Test
    void i4_theSizeOfEachFile_isLimited() throws Exception {
        Files.write(namespace.paths().get("jwks"), new byte[(1 << 20) + 1]);
        assertLoadFails("jwks.json has 1048577 bytes (expected: at most 1048576)");
        Files.write(crl, new byte[(4 << 20) + 1]);
        assertLoadFails("crl.pem has 4194305 bytes (expected: at most 4194304)");
        Files.write(namespace.paths().get("trust-bundle"), new byte[(1 << 20) + 1]);
        assertLoadFails("ca.pem has 1048577 bytes (expected: at most 1048576)");
    }
}
