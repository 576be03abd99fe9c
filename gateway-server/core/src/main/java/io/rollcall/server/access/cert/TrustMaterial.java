package io.rollcall.server.access.cert;

import io.rollcall.server.access.cert.CandidatePaths.Candidate;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.Setting;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.system.InputFile;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The CAs and CRLs of a namespace, or those that verify the other gateways of a gateway cluster. Immutable.
 *
 * <p>If a running gateway has accepted these files in a reload, it must also accept them after a restart (I3). A
 * restarted gateway does not know the previous CAs and CRLs, so loading depends only on the files and the current time.
 * Comparing the new CAs and CRLs with the active ones is a separate step, {@link #checkReplacement}. That step can
 * refuse a reload, but never changes what is loaded.
 *
 * <p>The factory methods throw {@link IllegalArgumentException} if a file is invalid, and {@code StartRefusedException}
 * if the bundle contains a development CA outside development mode. The message names the file and suggests a fix.
 */
public record TrustMaterial(TrustBundle bundle, RevocationList revocations) {
    /** Loads a namespace's trust bundle and CRLs from their files. */
    public static TrustMaterial ofNamespace(boolean dev, ExternalTrust namespace, Instant now) {
        return load(
                new Source("trust bundle of " + namespace.name(), namespace.trustBundle()),
                namespace.crl().map(file -> new Source("revocation list of " + namespace.name(), file)),
                dev,
                now);
    }

    /**
     * Returns the CAs of a managed namespace. There are no CRLs, because the gateway revokes the enrolled keys of a
     * managed namespace directly.
     */
    public static TrustMaterial ofManaged(NamespaceName namespace, List<X509Certificate> authorities) {
        return new TrustMaterial(TrustBundle.of("CAs of " + namespace, authorities), RevocationList.NONE);
    }

    /**
     * Loads the CAs and CRLs that verify the other gateways of a gateway cluster. The settings {@code peer-ca} and
     * {@code peer-crl} name the files, and {@code peer-ca} must be set.
     */
    public static TrustMaterial ofPeers(GatewayConfig config, Instant now) {
        return load(
                new Source(
                        "peer-ca", InputFile.onDisk(config.get(Setting.PEER_CA).orElseThrow())),
                config.get(Setting.PEER_CRL).map(file -> new Source("peer-crl", InputFile.onDisk(file))),
                config.get(Setting.DEV),
                now);
    }

    private record Source(String purpose, InputFile file) {
        InputFile withoutRepeatsOf(Source other, boolean holdsRevocationLists) {
            return PemFile.withoutRepeats(
                    purpose, file, holdsRevocationLists, () -> other.file.read(other.purpose, PemFile.MAX_CRL_BYTES));
        }
    }

    private static TrustMaterial load(Source cas, Optional<Source> crls, boolean dev, Instant now) {
        InputFile casOnly =
                crls.map(source -> cas.withoutRepeatsOf(source, false)).orElse(cas.file());
        TrustBundle bundle = TrustBundle.load(cas.purpose(), casOnly, dev);
        return new TrustMaterial(
                bundle,
                crls.map(source ->
                                RevocationList.load(source.purpose(), source.withoutRepeatsOf(cas, true), bundle, now))
                        .orElse(RevocationList.NONE));
    }

    /**
     * Checks whether these CAs and CRLs may replace the active ones. The replacement must not cause a revoked
     * certificate to be accepted again. Returns an error message for each active CRL whose revocations would be lost,
     * or an empty list if there is none.
     *
     * @throws IllegalArgumentException if the change would install only expired CAs
     */
    public List<String> checkReplacement(TrustMaterial active, Instant now) {
        bundle.requireCanReplace(active.bundle, now);
        return regressionsFrom(active);
    }

    /**
     * Returns an error message for each CRL that no CA in the bundle has signed, unless it is left over from an issuer
     * that the active CAs or CRLs have.
     */
    public List<String> describeForeignCrls(TrustMaterial active) {
        return revocations.crls().stream()
                .filter(crl -> crl.signer().isEmpty())
                .filter(crl -> active.revocations.crls().stream().noneMatch(crl::hasSameIssuer))
                .filter(crl -> crl.isSignerIn(bundle) || !crl.isSignerIn(active.bundle))
                .map(crl -> "the CRL issued by '" + crl.issuer() + "' is not signed by a CA in the trust bundle, so it"
                        + " revokes no certificate that such a CA has issued; install the correct CRL, or add its CA")
                .distinct()
                .toList();
    }

    /** Returns whether these CAs and CRLs refuse all that the other CRLs refuse, or supersede those CRLs. */
    public boolean keepsRevocationsOf(TrustMaterial other) {
        return regressionsFrom(other).isEmpty();
    }

    private List<String> regressionsFrom(TrustMaterial active) {
        return active.revocations.crls().stream()
                .flatMap(crl -> revocations.regressionFrom(crl, bundle).stream())
                .toList();
    }

    /** Checks the number of certificates in a chain. Call this method before parsing any of the certificates. */
    public static void requireLength(X509Certificate[] sent) throws CertificateRefusedException {
        if (sent.length > CandidatePaths.MAX_CHAIN_LENGTH) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_CHAIN_TOO_LONG,
                    "the certificate chain is too long: expected at most " + CandidatePaths.MAX_CHAIN_LENGTH
                            + " certificates, found " + sent.length);
        }
    }

    /**
     * Validates a certificate chain and returns a valid path. If there are several certification paths,
     * one valid path is sufficient.
     *
     * @param sent the leaf, followed by the other certificates in any order
     * @throws CertificateRefusedException if every certification path is invalid or contains a revoked certificate. If
     *     the paths fail for different reasons, a specific reason such as expiry is reported in preference to
     *     CERTIFICATE_UNTRUSTED.
     */
    public ValidPath validate(X509Certificate[] sent, Instant now) throws CertificateRefusedException {
        CertificateRefusedException failure = null; // Created only on failure, because stack traces are expensive.
        CandidatePaths paths = new CandidatePaths(List.of(sent), bundle);
        for (Candidate candidate : paths.candidates()) {
            try {
                List<X509Certificate> path = PathValidator.validate(candidate, now);
                requireNotRevoked(path);
                return ValidPath.of(path, sent);
            } catch (CertificateRefusedException e) {
                failure = failure == null || failure.reason() == Reason.CERTIFICATE_UNTRUSTED ? e : failure;
            }
        }
        CertificateRefusedException refused = failure == null ? PathValidator.untrusted(null) : failure;
        throw paths.limitReached()
                .map(limit -> new CertificateRefusedException(
                        refused.reason(), refused.getMessage() + " (" + limit + ")", refused))
                .orElse(refused);
    }

    private void requireNotRevoked(List<X509Certificate> path) throws CertificateRefusedException {
        X509Certificate certificate = revocations.firstRevoked(path).orElse(null);
        if (certificate != null) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_REVOKED,
                    certificate.equals(path.getFirst())
                            ? "the certificate is revoked by a CRL"
                            : "'" + PresentedCertificate.subject(certificate)
                                    + "' in the certification path is revoked by a CRL");
        }
    }
}
