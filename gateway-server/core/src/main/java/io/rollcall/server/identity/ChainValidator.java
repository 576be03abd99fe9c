package io.rollcall.server.identity;

import io.rollcall.server.identity.CandidatePaths.Candidate;
import io.rollcall.server.identity.HandshakeFailure.Reason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** Validates a certificate chain against a trust bundle and its CRLs. */
final class ChainValidator {
    private ChainValidator() {}

    /**
     * Validates a certificate chain and returns the time at which it expires. If there are several certification paths,
     * one valid path is sufficient.
     *
     * @param sent the leaf, followed by the other certificates in any order
     * @return the earliest expiry time of any certificate on the valid path, including the trust anchor, in
     *     milliseconds since the Unix epoch
     * @throws CertificateRefusedException if every certification path is invalid or contains a revoked certificate. If
     *     the paths fail for different reasons, a specific reason such as expiry is reported in preference to
     *     CERTIFICATE_UNTRUSTED.
     */
    static long validate(TrustBundle bundle, RevocationList revocations, X509Certificate[] sent, Instant now)
            throws CertificateRefusedException {
        CertificateRefusedException failure = null; // Created only on failure, because stack traces are expensive.
        for (Candidate candidate : bundle.candidates(sent)) {
            try {
                return checkRevocationAndGetExpiry(PathValidator.validate(candidate, now), revocations);
            } catch (CertificateRefusedException e) {
                failure = failure == null || failure.reason() == Reason.CERTIFICATE_UNTRUSTED ? e : failure;
            }
        }
        throw failure == null ? PathValidator.untrusted(null) : failure;
    }

    private static long checkRevocationAndGetExpiry(List<X509Certificate> path, RevocationList revocations)
            throws CertificateRefusedException {
        long expiry = Long.MAX_VALUE;
        for (X509Certificate certificate : path) {
            if (revocations.contains(certificate)) {
                throw new CertificateRefusedException(
                        Reason.CERTIFICATE_REVOKED,
                        certificate.equals(path.get(0))
                                ? "the certificate is revoked by a CRL"
                                : "'" + PresentedCertificate.subject(certificate)
                                        + "' in the certification path is revoked by a CRL");
            }
            expiry = Math.min(expiry, certificate.getNotAfter().toInstant().toEpochMilli());
        }
        return expiry;
    }
}
