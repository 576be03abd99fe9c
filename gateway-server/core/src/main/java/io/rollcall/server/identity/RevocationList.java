package io.rollcall.server.identity;

import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * The certificates that the CAs of one namespace have revoked, merged from all CRLs in the namespace's CRL file (RFC
 * 5280 §5). A certificate on hold counts as revoked. This class is immutable and thread-safe.
 *
 * <p>A CRL that is past its {@code nextUpdate} time is accepted, but an alarm is raised. Rejecting the overdue CRL
 * would only keep an even older CRL active. The rejection would also block the other changes in the same reload, such
 * as the revocation of a signing key.
 *
 * @param crls the CRLs in the file
 * @param serials the serial numbers of revoked certificates, by issuer
 * @param nextUpdate the earliest {@code nextUpdate} time of the CRLs
 */
record RevocationList(Set<X509CRL> crls, Map<X500Principal, Set<BigInteger>> serials, Optional<Instant> nextUpdate) {
    static final RevocationList NONE = new RevocationList(Set.of(), Map.of(), Optional.empty());

    private static final int CRL_SIGN = 6; // index of the cRLSign bit in KeyUsage (RFC 5280 §4.2.1.3)

    RevocationList {
        crls = Set.copyOf(crls);
        serials = Map.copyOf(serials);
    }

    /**
     * Loads and validates the CRLs in a file.
     *
     * @param purpose a description of the file for error messages, such as "revocation list of alpha" for namespace
     *     alpha
     * @param activeCrls the CRLs that are currently active. If the CA that issued an active CRL has been removed from
     *     the bundle, that CRL is skipped instead of rejected, so that a leftover CRL does not prevent the CA's
     *     removal.
     * @throws IllegalArgumentException if a CRL in the file is invalid. The message identifies the CRL.
     */
    static RevocationList load(String purpose, Path file, TrustBundle bundle, Set<X509CRL> activeCrls, Instant now) {
        Set<X509CRL> crls = new HashSet<>(PemFile.revocationLists(purpose, file));
        Map<X500Principal, Set<BigInteger>> serials = new HashMap<>();
        Stream.Builder<Instant> nextUpdates = Stream.builder();
        for (X509CRL crl : crls) {
            Optional<X509Certificate> signer = bundle.authorities().stream()
                    .filter(ca -> isSignedBy(ca, crl))
                    .findFirst();
            if (signer.isEmpty()) {
                if (activeCrls.contains(crl)) {
                    continue;
                }
                throw new IllegalArgumentException(name(purpose, file, crl)
                        + "is not signed by a CA in the trust bundle; use a CRL from one of those CAs");
            }
            check(crl, name(purpose, file, crl), now);
            if (!activeCrls.contains(crl)) {
                requireNoRollback(crl, signer.get(), crls, activeCrls, name(purpose, file, crl));
            }
            if (crl.getNextUpdate() != null) {
                nextUpdates.add(crl.getNextUpdate().toInstant());
            }
            Set<BigInteger> issuerSerials =
                    serials.computeIfAbsent(crl.getIssuerX500Principal(), issuer -> new HashSet<>());
            entries(crl).forEach(entry -> issuerSerials.add(entry.getSerialNumber()));
        }
        return new RevocationList(crls, serials, nextUpdates.build().min(Comparator.naturalOrder()));
    }

    private static String name(String purpose, Path file, X509CRL crl) {
        return purpose + ": " + file + ": the CRL issued by '" + crl.getIssuerX500Principal() + "' ";
    }

    private static void check(X509CRL crl, String name, Instant now) {
        if (crl.getThisUpdate().toInstant().isAfter(now.plus(TokenVerifier.MAX_SKEW))) {
            throw new IllegalArgumentException(name + "is dated in the future ("
                    + crl.getThisUpdate().toInstant() + "); check the clocks of the CA and the gateway");
        }
        try {
            var unused = Extensions.crlNumber(crl);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + "has a malformed cRLNumber; issue a new CRL", e);
        }
        Set<String> critical = crl.getCriticalExtensionOIDs();
        boolean isDelta = critical != null
                && critical.stream().anyMatch(oid -> !oid.equals(Extensions.ISSUING_DISTRIBUTION_POINT));
        boolean isIndirect = entries(crl).stream().anyMatch(entry -> entry.getCertificateIssuer() != null);
        if (isDelta || isIndirect) {
            throw new IllegalArgumentException(
                    name + "is a delta or indirect CRL, which is not supported; use the CA's complete CRL");
        }
    }

    /**
     * Rejects {@code crl} if it is older than the active CRL from the same CA. Accepting an older CRL would undo the
     * revocations that were made after it was issued. An older CRL is tolerated if the file also contains a CRL that is
     * at least as recent as the active CRL.
     */
    private static void requireNoRollback(
            X509CRL crl, X509Certificate signer, Set<X509CRL> crls, Set<X509CRL> activeCrls, String name) {
        for (X509CRL active : activeCrls) {
            boolean hasNoNewer = crls.stream().allMatch(other -> !isSameScope(other, active) || isOlder(other, active));
            if (isOlder(crl, active) && hasNoNewer && isSignedBy(signer, active)) {
                throw new IllegalArgumentException(name + "is older (" + describeVersion(crl)
                        + ") than the active CRL (" + describeVersion(active) + "); install the latest CRL");
            }
        }
    }

    /** Returns whether two CRLs have the same issuer and scope, so that one supersedes the other (RFC 5280 §5.2.3). */
    private static boolean isSameScope(X509CRL left, X509CRL right) {
        return left.getIssuerX500Principal().equals(right.getIssuerX500Principal())
                && Arrays.equals(
                        left.getExtensionValue(Extensions.ISSUING_DISTRIBUTION_POINT),
                        right.getExtensionValue(Extensions.ISSUING_DISTRIBUTION_POINT));
    }

    /**
     * Returns whether {@code crl} is older than {@code reference}. Compares their CRL numbers, or their
     * {@code thisUpdate} times if either CRL has no number.
     */
    private static boolean isOlder(X509CRL crl, X509CRL reference) {
        if (!isSameScope(crl, reference)) {
            return false;
        }
        Optional<BigInteger> number = Extensions.crlNumber(crl);
        Optional<BigInteger> referenceNumber = Extensions.crlNumber(reference);
        if (number.isPresent() && referenceNumber.isPresent()) {
            return number.get().compareTo(referenceNumber.get()) < 0;
        }
        return crl.getThisUpdate()
                .toInstant()
                .isBefore(reference.getThisUpdate().toInstant());
    }

    private static String describeVersion(X509CRL crl) {
        return Extensions.crlNumber(crl)
                        .map(number -> "number " + number + ", issued ")
                        .orElse("issued ")
                + crl.getThisUpdate().toInstant();
    }

    private static Set<? extends X509CRLEntry> entries(X509CRL crl) {
        Set<? extends X509CRLEntry> entries = crl.getRevokedCertificates();
        return entries == null ? Set.of() : entries;
    }

    private static boolean isSignedBy(X509Certificate ca, X509CRL crl) {
        boolean[] usage = ca.getKeyUsage();
        if (!ca.getSubjectX500Principal().equals(crl.getIssuerX500Principal()) || (usage != null && !usage[CRL_SIGN])) {
            return false;
        }
        try {
            crl.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false; // The CRL was signed by another CA of the same name, or was modified.
        }
    }

    boolean contains(X509Certificate certificate) {
        return serials.getOrDefault(certificate.getIssuerX500Principal(), Set.of())
                .contains(certificate.getSerialNumber());
    }
}
