package io.rollcall.server.access.cert;

import com.google.common.collect.ImmutableSortedSet;
import java.math.BigInteger;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import javax.security.auth.x500.X500Principal;

/**
 * The entries of one CRL, and the fields that determine whether another CRL supersedes it (RFC 5280 §5.2.3).
 *
 * @param signer the CA in the trust bundle that has signed the CRL, or empty if the CRL is unverified
 * @param isNamesake whether a CA in the bundle has the same name as the CRL's issuer, but has not signed the CRL. The
 *     CRL then comes from a different CA of that name. The two CAs may use the same serial numbers, so the CRL must not
 *     be applied to the certificates of the CA in the bundle.
 * @param keyId the authority key identifier
 * @param distributionPoint the issuing distribution point extension in hex, or empty if the CRL is not partitioned
 * @param serials the encoded serial numbers, which need a quarter of the memory of a {@code HashSet<BigInteger>}
 */
record ParsedCrl(
        X500Principal issuer,
        Optional<X509Certificate> signer,
        boolean isNamesake,
        Optional<String> keyId,
        Optional<String> distributionPoint,
        Optional<BigInteger> number,
        Instant issued,
        SortedSet<byte[]> serials) {

    private static final Comparator<byte[]> SERIAL_ORDER = Arrays::compare;

    static ParsedCrl of(
            X509CRL crl, Set<? extends X509CRLEntry> entries, Optional<X509Certificate> signer, TrustBundle bundle) {
        X500Principal issuer = crl.getIssuerX500Principal();
        return new ParsedCrl(
                issuer,
                signer,
                signer.isEmpty()
                        && !bundle.possibleIssuers(issuer, Optional.empty()).isEmpty(),
                Extensions.authorityKeyId(crl),
                Optional.ofNullable(crl.getExtensionValue(Extensions.ISSUING_DISTRIBUTION_POINT))
                        .map(HexFormat.of()::formatHex),
                Extensions.crlNumber(crl),
                crl.getThisUpdate().toInstant(),
                entries.stream()
                        .map(entry -> entry.getSerialNumber().toByteArray())
                        .collect(ImmutableSortedSet.toImmutableSortedSet(SERIAL_ORDER)));
    }

    boolean lists(X509Certificate certificate) {
        return issuer.equals(certificate.getIssuerX500Principal())
                && serials.contains(certificate.getSerialNumber().toByteArray());
    }

    /** Returns whether both CRLs cover the same certificates, so that one supersedes the other. */
    boolean hasSameScope(ParsedCrl other) {
        boolean hasSameSigner = (signer.isPresent() && other.signer.isPresent())
                ? mayBeSignedBy(other.signer.get())
                : Extensions.mayBeSameKey(keyId, other.keyId);
        return hasSameSigner && issuer.equals(other.issuer) && distributionPoint.equals(other.distributionPoint);
    }

    /** Compares the CRL numbers, or the {@code thisUpdate} times if the numbers are equal or missing. */
    boolean isOlderThan(ParsedCrl other) {
        return (number.isPresent() && other.number.isPresent() && !number.equals(other.number))
                ? number.get().compareTo(other.number.get()) < 0
                : issued.isBefore(other.issued);
    }

    boolean isSignerIn(TrustBundle bundle) {
        return bundle.possibleIssuers(issuer, Optional.empty()).stream()
                .anyMatch(ca -> mayBeSignedBy(ca.certificate()));
    }

    private boolean mayBeSignedBy(X509Certificate ca) {
        return signer.map(known -> known.getPublicKey().equals(ca.getPublicKey()))
                .orElseGet(() -> Extensions.mayBeSameKey(keyId, Extensions.subjectKeyId(ca)));
    }

    /**
     * Returns whether the CRL's signer could be an intermediate CA that a CA in the bundle has issued. An intermediate
     * CA is trusted even if it is not in the bundle, because clients send its certificate in their chains.
     */
    boolean maySignerChainTo(TrustBundle bundle) {
        boolean isRoot =
                signer.isPresent() && signer.get().getIssuerX500Principal().equals(issuer);
        return !isRoot && bundle.authorities().stream().anyMatch(ca -> ca.getBasicConstraints() > 0);
    }

    String describe() {
        return number.map(value -> "number " + value + ", issued ").orElse("issued ") + issued;
    }
}
