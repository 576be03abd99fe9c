package io.rollcall.devcerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.util.X509CertUtils;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import io.rollcall.devcerts.testing.TestClock;
import io.rollcall.devcerts.testing.TestCrls;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.Keys;
import java.nio.file.Path;
import java.security.cert.CertPathValidatorException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests in other modules use dev-certs to create deliberately unusual certificates and tokens, such as expired ones.
 * This class verifies that those credentials have the requested properties and are valid in all other respects.
 */
class MintTest {
    private final TestClock clock = new TestClock(DevCertsTest.NOW);
    private DevNamespace alpha;
    private DevNamespace beta;

    @BeforeEach
    void setUp(@TempDir Path dir) {
        DevCerts certs = DevCerts.in(dir, clock);
        certs.issue(NodeRange.of("alpha", 1, 1), NodeRange.of("beta", 1, 1));
        alpha = certs.namespace("alpha");
        beta = certs.namespace("beta");
    }

    @Test
    void aCertificate_canClaimTwoIdentities() throws Exception {
        X509Certificate certificate =
                certificate(alpha.nodeSpec(7).uri(beta.name().node(7)));

        assertThat(certificate.getSubjectAlternativeNames())
                .containsExactly(
                        List.of(6, "spiffe://rollcall.dev/ns/alpha/node/7"),
                        List.of(2, "node-7.alpha.rollcall.internal"),
                        List.of(6, "spiffe://rollcall.dev/ns/beta/node/7"));
        Verifiers.path(alpha.issuer().authority(), clock.instant(), certificate);
    }

    @Test
    void aCertificate_canOmitSansAndKeyUsages() throws Exception {
        X509Certificate certificate =
                certificate(alpha.nodeSpec(7).withoutNames().keyUses().purposes());

        assertThat(certificate.getSubjectAlternativeNames()).isNull();
        assertThat(certificate.getKeyUsage()).isNull();
        assertThat(certificate.getExtendedKeyUsage()).isNull();
    }

    @Test
    void aCertificate_canHaveCustomExtensions() throws Exception {
        X509Certificate certificate = certificate(alpha.nodeSpec(7)
                .asAuthority(3)
                .subject("CN=odd")
                .keyUses(KeyUsage.keyEncipherment, KeyUsage.keyAgreement)
                .purposes(KeyPurposeId.id_kp_serverAuth)
                .host("example.org"));

        assertThat(certificate.getBasicConstraints()).isEqualTo(3);
        assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("CN=odd");
        assertThat(certificate.getKeyUsage())
                .containsExactly(false, false, true, false, true, false, false, false, false);
        assertThat(certificate.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1");
        assertThat(certificate.getSubjectAlternativeNames()).contains(List.of(2, "example.org"));
    }

    @Test
    void aCertificate_canBeExpired() {
        X509Certificate certificate = certificate(alpha.nodeSpec(7)
                .validity(
                        clock.instant().minus(Duration.ofDays(2)),
                        clock.instant().minus(Duration.ofDays(1))));

        assertThatThrownBy(() -> Verifiers.path(alpha.issuer().authority(), clock.instant(), certificate))
                .isInstanceOf(CertPathValidatorException.class)
                .hasMessageContaining("validity check failed");
    }

    @Test
    void aCertificate_canUseAGivenKeyPair() {
        var keys = Keys.generate();

        assertThat(certificate(alpha.nodeSpec(7).keys(keys)).getPublicKey()).isEqualTo(keys.getPublic());
        assertThat(certificate(alpha.nodeSpec(7)).getPublicKey()).isNotEqualTo(keys.getPublic());
    }

    @Test
    void aDifferentCaWithTheSameName_isNotTrusted() throws Exception {
        CertificateAuthority impostor = CertificateAuthority.selfSigned(DevCerts.authoritySpec("alpha"), clock);
        X509Certificate certificate = impostor.certificate(alpha.nodeSpec(7)).certificate();

        assertThat(certificate.getIssuerX500Principal())
                .isEqualTo(alpha.issuer().authority().getSubjectX500Principal());
        Verifiers.path(impostor.authority(), clock.instant(), certificate);
        assertThatThrownBy(() -> Verifiers.path(alpha.issuer().authority(), clock.instant(), certificate))
                .isInstanceOf(CertPathValidatorException.class);
    }

    @Test
    void aClientCertificate_canBeSelfSigned() throws Exception {
        Credential impostor =
                CertificateAuthority.selfSigned(alpha.nodeSpec(7), clock).credential();

        assertThat(CredentialFiles.matches(impostor)).isTrue();
        Verifiers.path(impostor.certificate(), clock.instant(), impostor.certificate());
    }

    @Test
    void anIntermediateCa_isRefusedIfItExceedsThePathLength() throws Exception {
        CertificateSpec ca = DevCerts.authoritySpec("upper");

        assertThat(validateChainBelow(ca.asAuthority(1))).isNull();
        assertThat(validateChainBelow(ca)).hasMessageContaining("pathLenConstraint");
    }

    @Test
    void aRevokedCertificate_isListedInTheCrl() throws Exception {
        X509Certificate good = certificate(alpha.nodeSpec(7));
        X509Certificate revoked = certificate(alpha.nodeSpec(8));
        X509Certificate ca = alpha.issuer().authority();
        String crl = TestCrls.of(alpha.issuer(), revoked);

        Verifiers.pathWithCrl(ca, clock.instant(), crl, good);
        assertThatThrownBy(() -> Verifiers.pathWithCrl(ca, clock.instant(), crl, revoked))
                .isInstanceOf(CertPathValidatorException.class)
                .hasMessageContaining("revoked");
    }

    @Test
    void aToken_canHaveArbitraryClaimsAndHeaders() throws Exception {
        DevCredentials node = alpha.mint(alpha.nodeSpec(7));
        TokenSpec spec = alpha.tokens().specFor(node.credential().certificate());
        String token = alpha.tokens()
                .token(spec.subject("someone")
                        .audience("elsewhere")
                        .issuedAt(clock.instant().minusSeconds(20))
                        .expiresAt(clock.instant().minusSeconds(10))
                        .unbound()
                        .without("jti")
                        .claim("admin", true)
                        .header("jku", "https://example.org/keys"));

        var claims = Verifiers.token(alpha.tokens().jwks(), token);
        assertThat(claims.getSubject()).isEqualTo("someone");
        assertThat(claims.getAudience()).containsExactly("elsewhere");
        assertThat(claims.getIssueTime())
                .isEqualTo(clock.instant().minusMillis(500).minusSeconds(20));
        assertThat(claims.getExpirationTime()).isBefore(clock.instant());
        assertThat(claims.getClaims()).containsEntry("admin", true).doesNotContainKeys("cnf", "jti");
        assertThat(JWTParser.parse(token).getHeader().toJSONObject()).containsEntry("jku", "https://example.org/keys");
    }

    @Test
    void aTokenWithAMalformedPayload_canBeSigned() throws Exception {
        SignedJWT token = SignedJWT.parse(alpha.tokens().signed("{\"alg\":\"ES256\"}", "no JSON"));

        assertThat(token.verify(new ECDSAVerifier(alpha.tokens().publicKey()))).isTrue();
        assertThat(token.getPayload()).hasToString("no JSON");
    }

    @Test
    void aToken_canBeBoundToAnotherCertificate() throws Exception {
        Credential own = alpha.issuer().certificate(alpha.nodeSpec(7));
        Credential other = alpha.issuer().certificate(alpha.nodeSpec(8));
        String token =
                alpha.tokens().token(alpha.tokens().specFor(own.certificate()).boundTo(other.certificate()));

        var claims = Verifiers.token(alpha.tokens().jwks(), token);
        assertThat(claims.getSubject()).isEqualTo(alpha.name().node(7));
        assertThat(claims.getClaim("cnf"))
                .isEqualTo(Map.of(
                        "x5t#S256",
                        X509CertUtils.computeSHA256Thumbprint(other.certificate())
                                .toString()));
    }

    @Test
    void aToken_canBeSignedByAnotherNamespace_withTheOriginalKeyId() {
        TokenSpec spec = alpha.tokens()
                .specFor(alpha.mint(alpha.nodeSpec(7)).credential().certificate());
        String forged = beta.tokens().token(spec);

        assertThatThrownBy(() -> Verifiers.token(alpha.tokens().jwks(), forged))
                .isInstanceOf(BadJOSEException.class)
                .hasMessageContaining("Invalid signature");
    }

    @Test
    void aToken_canUseOtherAlgorithms() throws Exception {
        TokenSpec spec = alpha.tokens()
                .specFor(alpha.mint(alpha.nodeSpec(7)).credential().certificate());
        byte[] publicKey = alpha.tokens().publicKey().toECPublicKey().getEncoded();

        assertThat(algorithm(spec.unsigned())).isEqualTo("none");
        assertThat(alpha.tokens().token(spec.unsigned())).endsWith(".");
        assertThat(algorithm(spec.signedWith(JWSAlgorithm.HS256, new MACSigner(publicKey))))
                .isEqualTo("HS256");
        assertThat(JWTParser.parse(
                                alpha.tokens().token(spec.withoutHeader("kid").withoutHeader("typ")))
                        .getHeader()
                        .toJSONObject())
                .containsOnlyKeys("alg");
    }

    @Test
    void secrets_areNotPrinted() {
        DevCredentials node = alpha.mint(alpha.nodeSpec(7));

        assertThat(node.toString())
                .doesNotContain(node.token())
                .isEqualTo("DevCredentials[Credential[CN=node-7, O=alpha]]");
    }

    private X509Certificate certificate(CertificateSpec spec) {
        return alpha.issuer().certificate(spec).certificate();
    }

    private String algorithm(TokenSpec spec) throws Exception {
        return JWTParser.parse(alpha.tokens().token(spec))
                .getHeader()
                .getAlgorithm()
                .getName();
    }

    /**
     * Creates a CA from the spec {@code ca}, uses that CA to issue an intermediate CA with a leaf certificate, and
     * validates the resulting chain. Returns the JDK's validation error, or null if the chain is valid.
     */
    private Exception validateChainBelow(CertificateSpec ca) throws Exception {
        // The JDK does not enforce the path length constraint of a trust anchor, so the CA under test must not be the
        // anchor. Create a separate root CA as the anchor, and make the CA under test an intermediate below that root.
        CertificateAuthority top =
                CertificateAuthority.selfSigned(DevCerts.authoritySpec("top").asAuthority(5), clock);
        CertificateAuthority upper = new CertificateAuthority(top.certificate(ca), clock);
        CertificateAuthority lower =
                new CertificateAuthority(upper.certificate(DevCerts.authoritySpec("lower")), clock);
        X509Certificate leaf = lower.certificate(alpha.nodeSpec(7)).certificate();
        try {
            Verifiers.path(top.authority(), clock.instant(), leaf, lower.authority(), upper.authority());
            return null;
        } catch (CertPathValidatorException e) {
            return e;
        }
    }
}
