package io.rollcall.server.access.cert;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.common.hash.Hashing;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.base.threads.ThreadHeartbeat;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * The certificates that the CAs of one namespace have revoked, merged from all CRLs in the namespace's CRL file (RFC
 * 5280 §5). A certificate on hold counts as revoked. This class is immutable and thread-safe.
 *
 * <p>A CRL that is past its {@code nextUpdate} time is accepted, but an alarm is raised. If the gateway rejected the
 * overdue CRL, an even older one would stay active. The other changes in the same reload, such as the revocation of a
 * signing key, would be blocked too.
 *
 * <p>When a CA is removed from the trust bundle, its CRL is often left in the file, and the gateway can no longer
 * verify that CRL's signature. An unverified CRL is also accepted with an alarm, and its revocations stay in effect.
 * They still matter if the removed CA is an intermediate CA whose root is still in the bundle.
 *
 * <p>A CA in the bundle may have the same name as a removed CA, and may reuse its serial numbers. The removed CA's
 * leftover CRL is then called a namesake. It does not apply to the certificates that the CA in the bundle has issued.
 *
 * @param source the purpose and path of the file, for error messages
 * @param lifetime the validity period ({@code thisUpdate} to {@code nextUpdate}) of the CRL that becomes overdue first.
 *     Only CRLs with a verified signature count.
 */
public record RevocationList(String source, List<ParsedCrl> crls, Optional<Lifetime> lifetime) {
    static final RevocationList NONE = new RevocationList("the definition", List.of(), Optional.empty());

    private static final int LARGE_FILE_BYTES = 256 << 10;
    private static final int MAX_CRLS = TrustBundle.MAX_CAS;
    // The maximum size of a CRL's issuer name. The memory budget charges for a CRL file according to its size. A parsed
    // name takes far more memory per byte than that charge assumes, so long names could exceed the budget.
    private static final int MAX_ISSUER_BYTES = 2048;
    private static final int CRL_SIGN = 6; // index of the cRLSign bit in KeyUsage (RFC 5280 §4.2.1.3)

    /**
     * Caches the most recently parsed version of each large CRL file. There is at most one entry for each namespace,
     * and one for {@code peer-crl}, the file that revokes certificates of gateways. Parsing a large file takes seconds.
     * Without this cache, each new file would be parsed twice: once to validate it, and again after it has been stored.
     */
    private static final Cache<String, Parsed> LATEST =
            Caffeine.newBuilder().softValues().build();

    private record Parsed(List<?> input, Instant checkedAt, RevocationList list) {}

    public RevocationList {
        crls = List.copyOf(crls);
    }

    /**
     * Loads and validates the CRLs in a file. Large files are parsed one at a time, because parsing one can take 80 MiB
     * of heap.
     *
     * @param purpose a description of the file for error messages, such as "revocation list of alpha" for namespace
     *     alpha
     * @throws IllegalArgumentException if the file exceeds a limit or contains an invalid CRL. The message identifies
     *     the CRL.
     */
    static RevocationList load(String purpose, InputFile file, TrustBundle bundle, Instant now) {
        byte[] content = file.read(purpose, PemFile.MAX_CRL_BYTES);
        if (content.length < LARGE_FILE_BYTES) {
            return parse(purpose, file, bundle, now);
        }
        List<?> input = List.of(Hashing.sha256().hashBytes(content), bundle.authorities());
        Parsed latest = LATEST.getIfPresent(purpose);
        if (latest == null || !latest.input.equals(input) || latest.checkedAt.isAfter(now)) {
            synchronized (RevocationList.class) {
                ThreadHeartbeat.reportProgress();
                latest = new Parsed(input, now, parse(purpose, file, bundle, now));
            }
            LATEST.put(purpose, latest);
        }
        return new RevocationList(purpose + ": " + file, latest.list.crls, latest.list.lifetime);
    }

    private static RevocationList parse(String purpose, InputFile file, TrustBundle bundle, Instant now) {
        String source = purpose + ": " + file;
        List<X509CRL> all = PemFile.revocationLists(purpose, file);
        if (all.size() > MAX_CRLS) {
            throw new IllegalArgumentException(source + " contains " + all.size() + " CRLs (expected: at most "
                    + MAX_CRLS + "); keep only the latest CRL of each CA");
        }
        List<ParsedCrl> crls = new ArrayList<>();
        Stream.Builder<Lifetime> lifetimes = Stream.builder();
        for (X509CRL crl : all) {
            X500Principal issuer = crl.getIssuerX500Principal();
            if (issuer.getEncoded().length > MAX_ISSUER_BYTES) {
                throw new IllegalArgumentException(source + " contains a CRL whose issuer has more than "
                        + MAX_ISSUER_BYTES + " bytes; use a CA with a shorter name");
            }
            Optional<X509Certificate> signer = signer(crl, bundle, name(source, issuer));
            // Get the entries only once, because the JDK sorts them all on each call of getRevokedCertificates().
            Set<? extends X509CRLEntry> entries = Objects.requireNonNullElse(crl.getRevokedCertificates(), Set.of());
            check(crl, entries, name(source, issuer), now);
            crls.add(ParsedCrl.of(crl, entries, signer, bundle));
            if (signer.isPresent() && crl.getNextUpdate() != null) {
                lifetimes.add(new Lifetime(
                        crl.getThisUpdate().toInstant(), crl.getNextUpdate().toInstant()));
            }
        }
        return new RevocationList(source, crls, lifetimes.build().min(Comparator.comparing(Lifetime::end)));
    }

    /** Returns the issuers of the CRLs that no CA in the trust bundle has signed. */
    public List<X500Principal> unverified() {
        return crls.stream()
                .filter(crl -> crl.signer().isEmpty())
                .map(ParsedCrl::issuer)
                .toList();
    }

    /** Returns the earliest {@code nextUpdate} time of the verified CRLs. */
    public Optional<Instant> nextUpdate() {
        return lifetime.map(Lifetime::end);
    }

    private static String name(String source, X500Principal issuer) {
        return source + ": the CRL issued by '" + issuer + "' ";
    }

    private static Optional<X509Certificate> signer(X509CRL crl, TrustBundle bundle, String name) {
        Optional<String> keyId = Extensions.authorityKeyId(crl);
        List<TrustedCa> candidates = bundle.possibleIssuers(crl.getIssuerX500Principal(), keyId);
        if (candidates.size() > TrustBundle.MAX_AMBIGUOUS_CAS) {
            throw new IllegalArgumentException(
                    name + "matches " + candidates.size() + " CAs by name (expected: at most "
                            + TrustBundle.MAX_AMBIGUOUS_CAS + "); issue the CRL with an authority key identifier");
        }
        Optional<X509Certificate> signer = candidates.stream()
                .map(TrustedCa::certificate)
                .filter(ca -> isSignedBy(ca, crl))
                .findFirst();
        // A CRL whose signature cannot be verified is normally accepted, because it may be left over from a CA that was
        // removed from the bundle. However, a CRL that names the key of a CA in the bundle cannot be such a leftover.
        // It may be damaged or forged, and accepting it could undo that CA's revocations, so refuse it.
        if (signer.isEmpty()
                && keyId.isPresent()
                && candidates.stream().anyMatch(ca -> ca.keyId().equals(keyId))) {
            throw new IllegalArgumentException(
                    name + "names the key of a CA in the trust bundle, but its signature is"
                            + " invalid or that CA lacks the key usage cRLSign; install an intact CRL, or renew the CA with that usage");
        }
        return signer;
    }

    private static void check(X509CRL crl, Set<? extends X509CRLEntry> entries, String name, Instant now) {
        if (crl.getThisUpdate().toInstant().isAfter(now.plus(CertificateLimits.MAX_CLOCK_SKEW))) {
            throw new IllegalArgumentException(name + "is dated in the future ("
                    + crl.getThisUpdate().toInstant() + "); check the clocks of the CA and the gateway");
        }
        try {
            Extensions.crlNumber(crl);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + "has a malformed cRLNumber; issue a new CRL", e);
        }
        Set<String> critical = crl.getCriticalExtensionOIDs();
        boolean isDelta = critical != null
                && critical.stream().anyMatch(oid -> !oid.equals(Extensions.ISSUING_DISTRIBUTION_POINT));
        boolean isIndirect = entries.stream().anyMatch(entry -> entry.getCertificateIssuer() != null);
        if (isDelta || isIndirect) {
            throw new IllegalArgumentException(
                    name + "is a delta or indirect CRL, which is not supported; use the CA's complete CRL");
        }
    }

    /**
     * Checks whether the CRLs in this list can safely replace {@code active}, a CRL that is currently in use. The
     * replacement is unsafe if a certificate that {@code active} revokes would be accepted again (I3). Returns a
     * description of the problem, or empty if the replacement is safe.
     *
     * <p>A CA legitimately drops an entry when the certificate expires or its hold ends. A newer CRL for the same
     * certificates may therefore omit entries, but only if its signature is verified, because anyone can forge a CRL
     * with a higher number. The newer CRL must be verified even if {@code active} itself is not.
     *
     * @param bundle the trust bundle that this list was loaded with
     */
    Optional<String> regressionFrom(ParsedCrl active, TrustBundle bundle) {
        boolean isVerifiable = active.signer().isPresent() && active.isSignerIn(bundle);
        List<ParsedCrl> successors = crls.stream()
                .filter(crl -> active.hasSameScope(crl) && (crl.signer().isPresent() || !isVerifiable))
                .toList();
        List<ParsedCrl> newer = successors.stream().filter(active::isOlderThan).toList();
        if (newer.stream().anyMatch(crl -> crl.signer().isPresent())) {
            return Optional.empty();
        }
        if (successors.isEmpty() && isVerifiable && !unverified().isEmpty()) {
            return Optional.of(name(source, unverified().getFirst())
                    + "is not signed by a CA in the trust bundle, and the CRL of '" + active.issuer()
                    + "' is missing; use a CRL from that CA");
        }
        boolean readmits = readmitsAnyOf(active, bundle);
        if (readmits && !newer.isEmpty()) {
            return Optional.of(name(source, active.issuer()) + "drops revoked certificates, but its signature cannot be"
                    + " verified; add that CA to the trust bundle");
        }
        boolean isOlder = !successors.isEmpty() && successors.stream().allMatch(crl -> crl.isOlderThan(active));
        if (isOlder && (isVerifiable || readmits)) {
            return Optional.of(name(source, active.issuer()) + "is older ("
                    + successors.getFirst().describe() + ") than the active CRL (" + active.describe()
                    + "); install the latest CRL");
        }
        return readmits
                ? Optional.of(source + " lacks the CRL of '" + active.issuer() + "' (" + active.describe()
                        + "), whose revoked certificates could be accepted again; add that CRL or a newer one")
                : Optional.empty();
    }

    /**
     * Returns whether a revocation in {@code active}, a CRL that is currently in use, could be lost. That is the case
     * if a certificate on that CRL could be accepted after switching to the given trust bundle and to the CRLs in this
     * list.
     */
    private boolean readmitsAnyOf(ParsedCrl active, TrustBundle bundle) {
        boolean concernsAnchor =
                active.isSignerIn(bundle) || bundle.authorities().stream().anyMatch(active::lists);
        if (!concernsAnchor && !active.maySignerChainTo(bundle)) {
            return false;
        }
        // Each certificate on the active CRL must also be on a new CRL that applies to it. Normally, every CRL with the
        // same issuer name applies. The exception is a namesake, which is an unverified CRL whose issuer has the same
        // name as a CA in the bundle. A namesake is never applied to the CAs in the bundle, or to the certificates that
        // they issue directly. If the active CRL revokes such certificates, a namesake therefore cannot take its place.
        boolean acceptsNamesakes = active.isNamesake() || !concernsAnchor;
        List<ParsedCrl> enforced = crls.stream()
                .filter(crl -> crl.issuer().equals(active.issuer()) && (acceptsNamesakes || !crl.isNamesake()))
                .toList();
        return active.serials().stream()
                .anyMatch(serial ->
                        enforced.stream().noneMatch(crl -> crl.serials().contains(serial)));
    }

    private static boolean isSignedBy(X509Certificate ca, X509CRL crl) {
        boolean[] usage = ca.getKeyUsage();
        if (usage != null && !usage[CRL_SIGN]) {
            return false;
        }
        try {
            crl.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false; // The CRL was signed by another CA of the same name, or was modified.
        }
    }

    /**
     * Returns the first revoked certificate on a path, or empty if there is none.
     *
     * @param path a certification path, from the leaf to the trust anchor
     */
    public Optional<X509Certificate> firstRevoked(List<X509Certificate> path) {
        for (int i = 0; i < path.size(); i++) {
            X509Certificate certificate = path.get(i);
            boolean isIssuedByIntermediate = i < path.size() - 2;
            for (ParsedCrl crl : crls) {
                if ((isIssuedByIntermediate || !crl.isNamesake()) && crl.lists(certificate)) {
                    return Optional.of(certificate);
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the number of certificates that the CRLs list. */
    public int size() {
        return crls.stream().mapToInt(crl -> crl.serials().size()).sum();
    }
}
