package io.rollcall.server.access.cert;

import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import io.rollcall.server.base.identity.SpiffeId;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a leaf certificate has the key usage and names that an X509-SVID requires (X509-SVID §4, §5.2). This
 * class does not verify signatures.
 */
public final class LeafValidator {
    private static final int URI_NAME = 6; // the GeneralName tag of a URI (RFC 5280 §4.2.1.6)
    private static final int DIGITAL_SIGNATURE = 0; // bit positions in the KeyUsage extension (RFC 5280 §4.2.1.3)
    private static final int KEY_CERT_SIGN = 5;
    private static final int CRL_SIGN = 6;
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    private LeafValidator() {}

    /**
     * Returns the SPIFFE ID in the certificate. The ID is not authenticated, because no signature is verified here.
     *
     * @throws CertificateRefusedException if the certificate does not meet the requirements for a client
     *     certificate
     */
    public static SpiffeId identify(X509Certificate leaf) throws CertificateRefusedException {
        try {
            return SpiffeId.parse(uri(leaf));
        } catch (IllegalArgumentException e) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_PROFILE, "the certificate's URI SAN is invalid: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the certificate's single URI SAN.
     *
     * @throws CertificateRefusedException if the certificate is not valid for TLS client authentication, does not
     *     have exactly one URI SAN, or exceeds the {@link CertificateLimits}
     */
    public static String uri(X509Certificate leaf) throws CertificateRefusedException {
        boolean[] usage = leaf.getKeyUsage();
        if (leaf.getBasicConstraints() >= 0 || has(usage, KEY_CERT_SIGN) || has(usage, CRL_SIGN)) {
            throw profileViolation("a client certificate must not be a CA certificate");
        }
        if (!has(usage, DIGITAL_SIGNATURE)) {
            throw profileViolation("the certificate's keyUsage must include digitalSignature");
        }
        List<String> purposes;
        String uri;
        try {
            purposes = leaf.getExtendedKeyUsage();
            uri = onlyUri(leaf);
        } catch (CertificateParsingException e) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_UNREADABLE,
                    "the certificate's subjectAltName or extendedKeyUsage cannot be parsed",
                    e);
        }
        if (purposes != null && !purposes.contains(CLIENT_AUTH)) {
            throw profileViolation("the certificate's extendedKeyUsage, if present, must include clientAuth");
        }
        Optional<String> violation = CertificateLimits.violation(leaf);
        if (violation.isPresent()) {
            throw profileViolation("the certificate " + violation.get());
        }
        return uri;
    }

    private static CertificateRefusedException profileViolation(String expected) {
        return new CertificateRefusedException(Reason.CERTIFICATE_PROFILE, expected);
    }

    private static boolean has(boolean @Nullable [] usage, int bit) {
        return usage != null && usage.length > bit && usage[bit];
    }

    /** Returns the single URI SAN. Other SAN types, such as DNS names and IP addresses, are ignored. */
    private static String onlyUri(X509Certificate leaf)
            throws CertificateParsingException, CertificateRefusedException {
        Collection<List<?>> names = leaf.getSubjectAlternativeNames();
        List<String> uris = names == null
                ? List.of()
                : names.stream()
                        .filter(name -> name.get(0).equals(URI_NAME))
                        .map(name -> (String) name.get(1))
                        .toList();
        if (uris.size() != 1) {
            throw profileViolation(
                    "the certificate must carry its SPIFFE ID in exactly one URI SAN, found " + uris.size());
        }
        return uris.getFirst();
    }
}
