package io.rollcall.server.access.cert;

import java.math.BigInteger;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;

/**
 * The fields of a verified CRL that determine whether another CRL supersedes it (RFC 5280 §5.2.3).
 *
 * @param distributionPoint the issuing distribution point extension in hex, or empty if the CRL is not partitioned
 */
record CrlVersion(
        X500Principal issuer,
        PublicKey signer,
        Optional<String> distributionPoint,
        Optional<BigInteger> number,
        Instant issued) {
    static CrlVersion of(X509CRL crl, X509Certificate signer) {
        return new CrlVersion(
                crl.getIssuerX500Principal(),
                signer.getPublicKey(),
                Optional.ofNullable(crl.getExtensionValue(Extensions.ISSUING_DISTRIBUTION_POINT))
                        .map(HexFormat.of()::formatHex),
                Extensions.crlNumber(crl),
                crl.getThisUpdate().toInstant());
    }

    /** Returns whether both CRLs cover the same certificates, so that one supersedes the other. */
    boolean hasSameScope(CrlVersion other) {
        return issuer.equals(other.issuer)
                && signer.equals(other.signer)
                && distributionPoint.equals(other.distributionPoint);
    }

    /** Compares the CRL numbers, or the {@code thisUpdate} times if either CRL has no number. */
    boolean isOlderThan(CrlVersion other) {
        return (number.isPresent() && other.number.isPresent())
                ? number.get().compareTo(other.number.get()) < 0
                : issued.isBefore(other.issued);
    }

    boolean isSignerIn(TrustBundle bundle) {
        return bundle.possibleIssuers(issuer, Optional.empty()).stream()
                .anyMatch(ca -> ca.certificate().getPublicKey().equals(signer));
    }

    String describe() {
        return number.map(value -> "number " + value + ", issued ").orElse("issued ") + issued;
    }
}
