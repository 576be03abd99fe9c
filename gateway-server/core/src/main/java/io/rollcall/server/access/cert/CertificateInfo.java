package io.rollcall.server.access.cert;

import com.google.common.hash.Hashing;
import io.rollcall.server.base.identity.CallIdentity;
import io.rollcall.text.Printable;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;

/**
 * A summary of a certificate for display.
 *
 * @param serial the serial number in hex
 * @param fingerprint the SHA-256 hash of the DER encoding, in hex
 * @param notBefore the start of the validity period
 * @param notAfter the end of the validity period
 */
public record CertificateInfo(
        String subject, String issuer, String serial, String fingerprint, Instant notBefore, Instant notAfter) {
    private static final int MAX_NAME_LENGTH = 200;

    /** Summarizes a certificate. Its names are truncated and made printable. */
    public static CertificateInfo of(X509Certificate certificate) {
        return new CertificateInfo(
                PresentedCertificate.subject(certificate),
                Printable.line(certificate.getIssuerX500Principal().getName(), MAX_NAME_LENGTH),
                CallIdentity.serial(certificate),
                fingerprint(certificate),
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    public Lifetime lifetime() {
        return new Lifetime(notBefore, notAfter);
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            return Hashing.sha256().hashBytes(certificate.getEncoded()).toString();
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("cannot compute the certificate's SHA-256 fingerprint", e);
        }
    }
}
