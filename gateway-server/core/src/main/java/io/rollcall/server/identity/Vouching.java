package io.rollcall.server.identity;

import io.rollcall.server.identity.CandidatePaths.Candidate;
import io.rollcall.server.identity.HandshakeFailure.Reason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** Decides whether CAs vouch for a certificate, and have not withdrawn it. */
final class Vouching {
    private Vouching() {}

    /**
     * Returns until when the CAs of a bundle vouch for a certificate. If several paths lead to one, one valid path is
     * enough.
     *
     * @param sent the leaf first, then others in any order
     * @return the earliest expiry on its path, including the CA's; milliseconds since the epoch
     * @throws CertificateRefusedException if none does, or the certificate was withdrawn; describes the path that came
     *     furthest
     */
    static long until(TrustBundle bundle, RevocationList withdrawn, X509Certificate[] sent, Instant now)
            throws CertificateRefusedException {
        CertificateRefusedException why = null; // not made in advance: a stack trace costs each handshake
        for (Candidate candidate : bundle.candidates(sent)) {
            try {
                return end(PathRules.validate(candidate, now), withdrawn);
            } catch (CertificateRefusedException e) {
                why = why == null || why.reason() == Reason.CERTIFICATE_UNTRUSTED ? e : why;
            }
        }
        throw why == null ? PathRules.untrusted(null) : why;
    }

    private static long end(List<X509Certificate> path, RevocationList withdrawn) throws CertificateRefusedException {
        long end = Long.MAX_VALUE;
        for (X509Certificate certificate : path) {
            if (withdrawn.contains(certificate)) {
                throw new CertificateRefusedException(
                        Reason.CERTIFICATE_WITHDRAWN,
                        certificate.equals(path.get(0))
                                ? "withdrawn by a revocation list"
                                : "'" + ShownCertificate.subject(certificate)
                                        + "' on its path was withdrawn by a revocation list");
            }
            end = Math.min(end, certificate.getNotAfter().toInstant().toEpochMilli());
        }
        return end;
    }
}
