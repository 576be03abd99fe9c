package io.rollcall.server.identity;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;

/**
 * The content of a certificate, for people.
 *
 * @param serial in hex
 * @param fingerprint SHA-256 of the DER, in hex
 * @param from the beginning of its validity, {@code until} the end
 */
public record CertificateFacts(
        String subject, String issuer, String serial, String fingerprint, Instant from, Instant until) {
    private static final int LONGEST_NAME = 200;

    public static CertificateFacts of(X509Certificate certificate) {
        return new CertificateFacts(
                ShownCertificate.subject(certificate),
                ShownCertificate.printable(certificate.getIssuerX500Principal().getName(), LONGEST_NAME),
                CallIdentity.serial(certificate),
                fingerprint(certificate),
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (NoSuchAlgorithmException | CertificateEncodingException e) {
            throw new IllegalStateException("every JDK has SHA-256, and what was read can be written", e);
        }
    }
}
