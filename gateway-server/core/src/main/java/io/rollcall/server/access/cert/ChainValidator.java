package io.rollcall.server.access.cert;

import io.rollcall.server.access.cert.CandidatePaths.Candidate;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** Validates a certificate chain against a trust bundle and its CRLs. */
public final class ChainValidator {
    private ChainValidator() {}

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
    static ValidPath validate(TrustBundle bundle, RevocationList revocations, X509Certificate[] sent, Instant now)
            throws CertificateRefusedException {
        CertificateRefusedException failure = null; // Created only on failure, because stack traces are expensive.
        CandidatePaths paths = new CandidatePaths(List.of(sent), bundle);
        for (Candidate candidate : paths.candidates()) {
            try {
                List<X509Certificate> path = PathValidator.validate(candidate, now);
                requireNotRevoked(path, revocations);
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

    private static void requireNotRevoked(List<X509Certificate> path, RevocationList revocations)
            throws CertificateRefusedException {
        X509Certificate certificate = revocations.firstRevoked(path).orElse(null);
        if (certificate != null) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_REVOKED,
                    certificate.equals(path.get(0))
                            ? "the certificate is revoked by a CRL"
                            : "'" + PresentedCertificate.subject(certificate)
                                    + "' in the certification path is revoked by a CRL");
        }
    }
}
