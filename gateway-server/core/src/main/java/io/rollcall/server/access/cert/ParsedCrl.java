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
 * @param signer the CA in the trust bundle that has signed the CRL, or empty if no CA in the bundle has signed it
 * @param isNamesake whether the CRL comes from a CA that is not in the bundle, but has the same name as a CA in the
 *     bundle. The two CAs may use the same serial numbers, so the CRL must not be applied to the certificates that the
 *     CA in the bundle has issued.
 * @param keyId the authority key identifier
 * @param distributionPoint the issuing distribution point extension in hex, or empty if the CRL is not partitioned
 * @param serials the serial numbers of the revoked certificates. As byte arrays, they need a quarter of the memory of a
 *     {@code HashSet<BigInteger>}.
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
        return hasSameIssuer(other) && distributionPoint.equals(other.distributionPoint);
    }

    boolean hasSameIssuer(ParsedCrl other) {
        boolean hasSameSigner = (signer.isPresent() && other.signer.isPresent())
                ? mayBeSignedBy(other.signer.get())
                : Extensions.mayBeSameKey(keyId, other.keyId);
        return hasSameSigner && issuer.equals(other.issuer);
    }

    /**
     * Returns whether this CRL is older than the other one, judging by their CRL numbers. If the numbers are equal or
     * one is missing, the {@code thisUpdate} times decide.
     */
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
     * Returns whether the CRL's signer could be an intermediate CA that was issued by a CA in the bundle. If so, the
     * CRL may still matter even though its signer is not in the bundle: a client can send the intermediate CA's
     * certificate in its chain, and the gateway then trusts the certificates that this CA has issued.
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
