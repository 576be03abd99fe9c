package io.rollcall.server.testing;

import io.rollcall.devcerts.DevCerts;
import io.rollcall.devcerts.DevNamespace;
import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;

/**
 * Client certificates that must fail the TLS handshake. Unless a case states otherwise, the certificate is signed by
 * the trusted CA of the test namespace "alpha". The fault named in the case's description is therefore the only reason
 * to reject the certificate. The cases fall into three groups:
 *
 * <pre>
 *   leaf        wrong key usage or validity, such as a CA, server or expired certificate
 *   name        a missing, repeated, invalid or non-canonical SPIFFE ID
 *   chain       an untrusted issuer, a weak algorithm or an oversized chain
 * </pre>
 */
public final class HostileCertificates {
    private static final int ID = 3;

    private final DevCerts certs;
    private final DevNamespace alpha;
    private final DevNamespace beta;
    private final Clock clock;
    private final Instant now;
    private final CertificateSpec validSpec;
    private final String spiffeId;

    private HostileCertificates(DevCerts certs, Clock clock) {
        this.certs = certs;
        this.alpha = certs.namespace("alpha");
        this.beta = certs.namespace("beta");
        this.clock = clock;
        this.now = clock.instant();
        this.validSpec = alpha.nodeSpec(ID);
        this.spiffeId = alpha.name().node(ID);
    }

    /**
     * An invalid certificate and a description of its fault.
     *
     * @param chain the chain to present to the gateway, with its private key
     */
    public record Case(String description, FixedChainKeyManager chain) {
        @Override
        public String toString() {
            return description;
        }
    }

    /** Returns all invalid certificates. {@code certs} must contain the namespaces "alpha" and "beta". */
    public static List<Case> all(DevCerts certs, Clock clock) {
        HostileCertificates corpus = new HostileCertificates(certs, clock);
        return Stream.of(corpus.leaves(), corpus.names(), corpus.nonCanonicalNames(), corpus.chains())
                .flatMap(cases -> cases)
                .toList();
    }

    /**
     * Returns the valid certificate from which the invalid ones are derived. Tests use the valid certificate as a
     * control, which the gateway must accept.
     */
    public static FixedChainKeyManager valid(DevCerts certs) {
        DevNamespace alpha = certs.namespace("alpha");
        return FixedChainKeyManager.of(alpha.issuer().certificate(alpha.nodeSpec(ID)));
    }

    private Case issuedByAlpha(String description, CertificateSpec spec) {
        return new Case(description, FixedChainKeyManager.of(alpha.issuer().certificate(spec)));
    }

    private Case withUri(String description, String uri) {
        return issuedByAlpha(description, validSpec.withoutNames().uri(uri));
    }

    private Stream<Case> leaves() {
        Duration day = Duration.ofDays(1);
        return Stream.of(
                issuedByAlpha("a CA certificate", validSpec.asAuthority(0)),
                issuedByAlpha(
                        "keyUsage allows signing certificates",
                        validSpec.keyUses(KeyUsage.digitalSignature, KeyUsage.keyCertSign)),
                issuedByAlpha(
                        "keyUsage allows signing CRLs", validSpec.keyUses(KeyUsage.digitalSignature, KeyUsage.cRLSign)),
                issuedByAlpha("no keyUsage", validSpec.keyUses()),
                issuedByAlpha("for key agreement only", validSpec.keyUses(KeyUsage.keyAgreement)),
                issuedByAlpha("for encryption only", validSpec.keyUses(KeyUsage.keyEncipherment)),
                issuedByAlpha("for servers only", validSpec.purposes(KeyPurposeId.id_kp_serverAuth)),
                issuedByAlpha("expired", validSpec.validity(now.minus(day), now.minusSeconds(1))),
                issuedByAlpha("not yet valid", validSpec.validity(now.plus(day), now.plus(day.multipliedBy(2)))),
                issuedByAlpha("notAfter is before notBefore", validSpec.validity(now.plus(day), now.minus(day))));
    }

    private Stream<Case> names() {
        return Stream.of(
                issuedByAlpha("no SAN", validSpec.withoutNames()),
                issuedByAlpha("a DNS name only", validSpec.withoutNames().host("node-3.example")),
                issuedByAlpha(
                        "a SPIFFE ID as a DNS name", validSpec.withoutNames().host(spiffeId)),
                issuedByAlpha("an IP address only", validSpec.withoutNames().address("127.0.0.1")),
                issuedByAlpha("two URIs", validSpec.uri(beta.name().node(ID))),
                issuedByAlpha(
                        "two URIs, the SPIFFE ID last",
                        validSpec.withoutNames().uri("https://x.example").uri(spiffeId)),
                issuedByAlpha("the same URI twice", validSpec.uri(spiffeId)),
                withUri("another trust domain", spiffeId.replace(DevCerts.TRUST_DOMAIN, "other.example")),
                withUri(
                        "a subdomain of the trust domain",
                        spiffeId.replace(DevCerts.TRUST_DOMAIN, "sub." + DevCerts.TRUST_DOMAIN)),
                withUri("an uppercase trust domain", spiffeId.replace(DevCerts.TRUST_DOMAIN, "ROLLCALL.DEV")),
                withUri("no trust domain", spiffeId.replace(DevCerts.TRUST_DOMAIN, "")),
                withUri("an unknown namespace", spiffeId.replace("alpha", "gamma")),
                withUri("the namespace 'gateway'", spiffeId.replace("alpha", "gateway")),
                withUri("another tenant's namespace", beta.name().node(ID)),
                withUri("node 0 with a minus sign", spiffeId.replace("/3", "/-0")),
                withUri("a negative node ID", alpha.name().node(-3)),
                withUri("a node ID with leading zeros", spiffeId.replace("/3", "/003")),
                withUri("a node ID with a plus sign", spiffeId.replace("/3", "/+3")),
                withUri("a node ID that exceeds 31 bits", spiffeId.replace("/3", "/2147483648")),
                withUri("a node ID that overflows to 3", spiffeId.replace("/3", "/4294967299")),
                withUri("a hexadecimal node ID", spiffeId.replace("/3", "/0x3")),
                withUri("an operator without a name", alpha.name().operator("")),
                withUri("an operator named '..'", alpha.name().operator("..")),
                withUri("neither node nor operator", spiffeId.replace("/node/", "/root/")));
    }

    private Stream<Case> nonCanonicalNames() {
        return Stream.of(
                withUri("an uppercase namespace", spiffeId.replace("alpha", "ALPHA")),
                withUri("a percent-encoded letter", spiffeId.replace("alpha", "alph%61")),
                withUri("percent-encoded dots", spiffeId.replace("alpha", "beta/%2e%2e/alpha")),
                withUri("a percent-encoded slash", spiffeId.replace("/node/3", "%2fnode%2f3")),
                withUri("a percent-encoded digit", spiffeId.replace("/3", "/%33")),
                withUri("a '..' segment", spiffeId.replace("alpha", "beta/../alpha")),
                withUri("a '.' segment", spiffeId.replace("/node/", "/./node/")),
                withUri("a double slash", spiffeId.replace("/node/", "//node/")),
                withUri("a leading double slash", spiffeId.replace("/ns/", "//ns/")),
                withUri("a trailing slash", spiffeId + "/"),
                withUri("extra path segments", spiffeId + "/node/4"),
                withUri("a missing path segment", spiffeId.replace("/3", "")),
                withUri("a query", spiffeId + "?node=4"),
                withUri("a fragment", spiffeId + "#4"),
                withUri("an empty fragment", spiffeId + "#"),
                withUri("a port", spiffeId.replace("/ns/", ":8090/ns/")),
                withUri("user info", spiffeId.replace("spiffe://", "spiffe://root@")),
                withUri("path parameters", spiffeId + ";x=1"),
                withUri("another scheme", spiffeId.replace("spiffe:", "https:")),
                withUri("an uppercase scheme", spiffeId.replace("spiffe:", "SPIFFE:")),
                withUri("no scheme", spiffeId.replace("spiffe:", "")),
                withUri("a trailing space", spiffeId + " "),
                withUri("a trailing line break", spiffeId + "\n"),
                withUri("a backslash", spiffeId.replace("/node/", "\\node/")),
                withUri("a trailing NUL", spiffeId + "\0"),
                withUri("a NUL and another name", spiffeId + "\0" + beta.name().node(ID)),
                withUri("a NUL in the namespace", spiffeId.replace("alpha", "alpha\0beta")),
                // Non-ASCII names. The certificate builder copies the bytes of a URI SAN without validating them.
                withUri("Arabic digits", spiffeId.replace("/3", "/" + utf8("\u0663"))),
                withUri("full-width digits", spiffeId.replace("/3", "/" + utf8("\uFF13"))),
                withUri("a Cyrillic letter", spiffeId.replace("alpha", utf8("\u0430lpha"))),
                withUri("invalid UTF-8", spiffeId.replace("alpha", "alph\u00FF\u00FE")),
                withUri("a very long name", alpha.name().operator("a".repeat(4_000))),
                withUri("an empty name", ""));
    }

    private static String utf8(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    private Stream<Case> chains() {
        CertificateSpec authority = DevCerts.authoritySpec("alpha");
        CertificateAuthority sameNameCa = CertificateAuthority.selfSigned(authority, clock);
        CertificateAuthority betaIntermediate =
                new CertificateAuthority(beta.issuer().certificate(DevCerts.authoritySpec("middle")), clock);
        Credential nodeCredential = alpha.issuer().certificate(validSpec);
        CertificateAuthority nodeAsIssuer = new CertificateAuthority(nodeCredential, clock);
        X509Certificate alphaCa = alpha.issuer().authority();
        X509Certificate betaCa = beta.issuer().authority();
        X509Certificate unrelated = sameNameCa.authority();
        CertificateAuthority tooDeep =
                new CertificateAuthority(alpha.issuer().certificate(DevCerts.authoritySpec("deep")), clock);
        X509Certificate oversized =
                sameNameCa.certificate(withManyNames(validSpec)).certificate();
        return Stream.of(
                new Case(
                        "self-signed",
                        FixedChainKeyManager.of(CertificateAuthority.selfSigned(validSpec, clock)
                                .credential())),
                new Case(
                        "issued by an untrusted CA with the same name",
                        FixedChainKeyManager.of(sameNameCa.certificate(validSpec), unrelated)),
                new Case(
                        "issued by another tenant's CA",
                        FixedChainKeyManager.of(beta.issuer().certificate(validSpec))),
                new Case(
                        "issued by another tenant's CA, which is in the chain",
                        FixedChainKeyManager.of(beta.issuer().certificate(validSpec), betaCa)),
                new Case(
                        "issued by another tenant's CA, with alpha's CA in the chain",
                        FixedChainKeyManager.of(beta.issuer().certificate(validSpec), alphaCa)),
                new Case(
                        "issued by another tenant's intermediate CA",
                        FixedChainKeyManager.of(
                                betaIntermediate.certificate(validSpec), betaIntermediate.authority(), betaCa)),
                new Case(
                        "issued by the server's CA",
                        FixedChainKeyManager.of(certs.serverIssuer().certificate(validSpec))),
                new Case("the server's own certificate", FixedChainKeyManager.of(certs.server())),
                new Case(
                        "issued by a node",
                        FixedChainKeyManager.of(
                                nodeAsIssuer.certificate(alpha.nodeSpec(4)), nodeCredential.certificate())),
                new Case(
                        "issued by a node, with the node's CA in the chain",
                        FixedChainKeyManager.of(
                                nodeAsIssuer.certificate(alpha.nodeSpec(4)), nodeCredential.certificate(), alphaCa)),
                new Case(
                        "alpha's CA certificate itself",
                        FixedChainKeyManager.of(alpha.issuer().credential())),
                new Case(
                        "too many unrelated certificates in the chain",
                        FixedChainKeyManager.of(
                                nodeCredential,
                                Collections.nCopies(10, unrelated).toArray(X509Certificate[]::new))),
                new Case(
                        "alpha's CA first in the chain",
                        FixedChainKeyManager.of(
                                new Credential(nodeCredential.key(), alphaCa), nodeCredential.certificate())),
                new Case(
                        "issued by an intermediate CA that exceeds the path length constraint",
                        FixedChainKeyManager.of(tooDeep.certificate(validSpec), tooDeep.authority())),
                issuedByAlpha("signed with SHA-1", validSpec.signedBy("SHA1withECDSA")),
                issuedByAlpha("a 1024-bit RSA key", validSpec.keys(RsaKeys.generate(1024))),
                new Case("a chain that exceeds the size limit", FixedChainKeyManager.of(nodeCredential, oversized)),
                issuedByAlpha("a leaf that exceeds the size limit", withManyNames(validSpec)));
    }

    /** Adds DNS names until the certificate is about 20 KiB, which exceeds the gateway's size limit of 16 KiB. */
    private static CertificateSpec withManyNames(CertificateSpec spec) {
        CertificateSpec large = spec;
        for (int i = 0; i < 100; i++) {
            large = large.host("a".repeat(200) + i);
        }
        return large;
    }
}
