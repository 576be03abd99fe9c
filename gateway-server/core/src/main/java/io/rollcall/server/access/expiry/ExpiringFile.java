package io.rollcall.server.access.expiry;

import io.rollcall.server.access.cert.CertificateInfo;
import io.rollcall.server.access.cert.Lifetime;
import io.rollcall.server.access.cert.TrustMaterial;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A configured file with certificates or CRLs, which must be replaced before it expires.
 *
 * @param namespace the namespace that uses the file, or empty if the file belongs to the gateway itself
 * @param setting the name of the setting that points to the file
 * @param lifetime the lifetime of the certificate or CRL that determines how long the file is usable
 * @param authorities the CAs in the file, or empty if the file is a certificate chain or contains CRLs. If there are
 *     more than {@value #MAX_CAS} CAs, only those that expire last are listed.
 */
public record ExpiringFile(
        Kind kind,
        Optional<NamespaceName> namespace,
        String setting,
        Lifetime lifetime,
        List<CertificateInfo> authorities) {

    /**
     * The maximum number of CAs that are reported per file, which bounds the number of metric series. A trust bundle is
     * itself limited to this many CAs, but a tenant's {@code jwks-ca} file may contain more.
     */
    private static final int MAX_CAS = 100;

    public enum Kind {
        /** A certificate chain that the gateway presents. It is usable until any of its certificates expires. */
        CERTIFICATE,
        /**
         * A bundle of CAs. It is usable until all of its CAs have expired. It is normal for some of them to expire
         * earlier, because the old CA often stays in the bundle after a rotation.
         */
        CA,
        /** A file of CRLs. It is up to date until the earliest {@code nextUpdate} time of its CRLs. */
        CRL
    }

    /**
     * Returns an {@code ExpiringFile} for a file that contains a certificate chain. The file's lifetime is that of the
     * certificate that expires first. The stream has one element, or none if the chain is empty.
     */
    public static Stream<ExpiringFile> ofChain(Setting<?> setting, List<CertificateInfo> chain) {
        return chain.stream()
                .min(Comparator.comparing(CertificateInfo::notAfter))
                .map(first -> new ExpiringFile(
                        Kind.CERTIFICATE, Optional.empty(), setting.name(), first.lifetime(), List.of()))
                .stream();
    }

    /**
     * Returns an {@code ExpiringFile} for a file of CAs. The file's lifetime is that of the CA that expires last. The
     * stream has one element, or none if there are no CAs.
     */
    static Stream<ExpiringFile> ofBundle(Optional<NamespaceName> namespace, String setting, List<CertificateInfo> cas) {
        List<CertificateInfo> latest = cas.stream()
                .sorted(Comparator.comparing(CertificateInfo::notAfter).reversed())
                .limit(MAX_CAS)
                .toList();
        return latest.stream()
                .limit(1)
                .map(last -> new ExpiringFile(Kind.CA, namespace, setting, last.lifetime(), latest));
    }

    /**
     * Returns an {@code ExpiringFile} for the trust bundle, and another for the CRL file if it has a lifetime.
     *
     * @param namespace the namespace that uses these CAs and CRLs, or empty if they verify the other gateways of a
     *     gateway cluster
     */
    public static Stream<ExpiringFile> ofTrust(Optional<NamespaceName> namespace, TrustMaterial trust) {
        String bundle = namespace.isPresent() ? "trust-bundle" : Setting.PEER_CA.name();
        String crl = namespace.isPresent() ? "crl" : Setting.PEER_CRL.name();
        return Stream.concat(
                ofBundle(namespace, bundle, trust.bundle().summaries()),
                trust.revocations().lifetime().stream()
                        .map(lifetime -> new ExpiringFile(Kind.CRL, namespace, crl, lifetime, List.of())));
    }

    /** Returns a clause such as "tls-certificate expires on 2030-01-01T00:00:00Z". */
    String describe(Instant now) {
        return (kind == Kind.CA ? "the last valid CA in " : "")
                + setting
                + (lifetime.hasEnded(now) ? " expired on " : " expires on ")
                + lifetime.end();
    }
}
