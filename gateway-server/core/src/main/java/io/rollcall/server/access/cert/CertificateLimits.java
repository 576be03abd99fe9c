package io.rollcall.server.access.cert;

import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.interfaces.DSAKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Limits the parts of a certificate that determine the cost of validating it (I4). Validation runs on threads that all
 * tenants share, so these limits are checked before any signature is verified.
 */
public final class CertificateLimits {
    /** How far the clock of a CRL's or token's issuer may differ from the gateway's clock. */
    public static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(30);

    /** The maximum length of an RSA public exponent. The usual exponent, 65537, has 17 bits. */
    public static final int MAX_RSA_EXPONENT_BITS = 32;

    private static final int MAX_RSA_BITS = 8192;
    private static final int MAX_DSA_BITS = 3072; // the largest sizes in FIPS 186-4 §4.2
    private static final int MAX_DSA_SUBGROUP_BITS = 256;

    // These limits bound the cost of path validation, which compares every name in a certificate with every name
    // constraint, and combines the policies of all certificates on the path.
    private static final int MAX_NAMES = 100;
    private static final int MAX_NAME_CONSTRAINTS_BYTES = 1024;
    private static final int MAX_POLICIES_BYTES = 1024;
    private static final int MAX_POLICY_MAPPINGS_BYTES = 256;

    private CertificateLimits() {}

    /**
     * Checks a certificate against the limits. Returns empty if it meets them all, and otherwise a phrase for an error
     * message, such as "has 33 bits in its RSA exponent (expected: at most 32)".
     */
    static Optional<String> violation(X509Certificate certificate) {
        return key(certificate.getPublicKey())
                .or(() -> extension(
                        certificate, Extensions.NAME_CONSTRAINTS, "name constraints", MAX_NAME_CONSTRAINTS_BYTES))
                .or(() -> extension(
                        certificate, Extensions.CERTIFICATE_POLICIES, "certificate policies", MAX_POLICIES_BYTES))
                .or(() -> extension(
                        certificate, Extensions.POLICY_MAPPINGS, "policy mappings", MAX_POLICY_MAPPINGS_BYTES));
    }

    private static Optional<String> key(PublicKey key) {
        if (key instanceof RSAPublicKey rsa) {
            return limit(rsa.getModulus().bitLength(), "bits in its RSA key", MAX_RSA_BITS)
                    .or(() -> limit(
                            rsa.getPublicExponent().bitLength(), "bits in its RSA exponent", MAX_RSA_EXPONENT_BITS));
        }
        if (key instanceof DSAKey dsa && dsa.getParams() != null) {
            return limit(dsa.getParams().getP().bitLength(), "bits in its DSA key", MAX_DSA_BITS)
                    .or(() -> limit(
                            dsa.getParams().getQ().bitLength(),
                            "bits in its DSA subgroup order",
                            MAX_DSA_SUBGROUP_BITS));
        }
        return Optional.empty(); // Elliptic curve keys have fixed sizes.
    }

    /**
     * Returns a phrase for an error message if the certificate has too many subject alternative names, and empty
     * otherwise. Many names are expensive only if each must be compared with each name constraint of a CA. Call this
     * method only if a CA on the certificate's path has such constraints.
     */
    static Optional<String> violationUnderNameConstraints(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return limit(names == null ? 0 : names.size(), "subject alternative names", MAX_NAMES);
        } catch (CertificateParsingException _) {
            return Optional.of("has subject alternative names that cannot be parsed");
        }
    }

    private static Optional<String> extension(X509Certificate certificate, String oid, String name, int maxBytes) {
        byte[] encoded = certificate.getExtensionValue(oid);
        return limit(encoded == null ? 0 : encoded.length, "bytes of " + name, maxBytes);
    }

    private static Optional<String> limit(int actual, String unit, int max) {
        return actual <= max
                ? Optional.empty()
                : Optional.of("has " + actual + " " + unit + " (expected: at most " + max + ")");
    }
}
