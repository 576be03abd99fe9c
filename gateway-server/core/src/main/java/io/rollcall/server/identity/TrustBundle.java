package io.rollcall.server.identity;

import io.rollcall.server.config.StartRefusedException;
import io.rollcall.server.identity.CandidatePaths.Candidate;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.security.auth.x500.X500Principal;

/** The trust anchors (CA certificates) of one namespace. This class is immutable and thread-safe. */
final class TrustBundle {
    private static final String DEVELOPMENT_OU = "Rollcall development";

    private final Set<X509Certificate> authorities;
    private final Map<X500Principal, List<TrustedCa>> bySubject;

    private TrustBundle(List<TrustedCa> authorities) {
        this.authorities = authorities.stream().map(TrustedCa::certificate).collect(Collectors.toUnmodifiableSet());
        this.bySubject = authorities.stream()
                .collect(Collectors.groupingBy(ca -> ca.certificate().getSubjectX500Principal()));
    }

    /**
     * Loads a trust bundle. The file may contain expired CAs alongside valid CAs. Certificates issued by an expired CA
     * are refused, but the other CAs remain usable.
     *
     * @param purpose a description of the file for error messages, such as "trust bundle of alpha" for namespace alpha
     * @param activeCas the CAs that are currently trusted. A file that contains one of these CAs is accepted even if
     *     every CA in the file has expired. Rejecting the file would also block the other changes in the same reload,
     *     such as the revocation of a credential.
     * @throws IllegalArgumentException if the file is not a valid bundle, or all of its CAs have expired
     * @throws StartRefusedException if the file contains a development CA and {@code dev} is not set
     */
    static TrustBundle load(String purpose, Path file, boolean dev, Set<X509Certificate> activeCas, Instant now) {
        List<X509Certificate> authorities = PemFile.certificates(purpose, file);
        for (X509Certificate ca : authorities) {
            if (!dev && isDevelopmentCa(ca)) {
                throw new StartRefusedException(
                        name(purpose, file, ca) + "is a development CA; use a production CA, or start with --dev");
            }
        }
        for (X509Certificate ca : authorities) {
            if (ca.getBasicConstraints() < 0) {
                throw new IllegalArgumentException(
                        name(purpose, file, ca)
                                + "is not a CA (it lacks basicConstraints CA:TRUE); the bundle may contain only CA certificates");
            }
            // A trust anchor's own signature is never verified, so check only the strength of the anchor's key.
            CertificateStrength.weakness(ca.getPublicKey()).ifPresent(weakness -> {
                throw new IllegalArgumentException(
                        name(purpose, file, ca) + weakness + "; use a CA with a stronger key");
            });
        }
        if (authorities.stream().allMatch(ca -> isExpired(ca, now) && !activeCas.contains(ca))) {
            throw new IllegalArgumentException(name(purpose, file, authorities.get(0)) + "expired on "
                    + authorities.get(0).getNotAfter().toInstant()
                    + (authorities.size() > 1 ? ", and all other CAs in the file have expired too" : "")
                    + (authorities.size() > 1 ? "; add a valid CA certificate" : "; renew the CA certificate"));
        }
        return new TrustBundle(authorities.stream()
                .distinct()
                .map(ca -> authority(purpose, file, ca))
                .toList());
    }

    private static String name(String purpose, Path file, X509Certificate ca) {
        return purpose + ": " + file + ": '" + ca.getSubjectX500Principal() + "' ";
    }

    private static boolean isExpired(X509Certificate ca, Instant now) {
        return ca.getNotAfter().toInstant().isBefore(now);
    }

    private static TrustedCa authority(String purpose, Path file, X509Certificate ca) {
        try {
            return TrustedCa.of(ca);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    purpose + ": " + file + ": '" + ca.getSubjectX500Principal() + "': " + e.getMessage(), e);
        }
    }

    Set<X509Certificate> authorities() {
        return authorities;
    }

    /** Describes each CA that has expired by {@code now}, including its expiry time. The descriptions are sorted. */
    List<String> describeExpired(Instant now) {
        return authorities.stream()
                .filter(ca -> isExpired(ca, now))
                .map(ca -> "'" + ca.getSubjectX500Principal() + "' on "
                        + ca.getNotAfter().toInstant())
                .sorted()
                .toList();
    }

    /**
     * Returns the possible certification paths from the client's certificate to one of this bundle's CAs. The paths
     * have not been validated yet.
     */
    List<Candidate> candidates(X509Certificate[] sent) {
        return CandidatePaths.of(List.of(sent), bySubject);
    }

    private static boolean isDevelopmentCa(X509Certificate ca) {
        try {
            return new LdapName(ca.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .anyMatch(rdn ->
                                    rdn.getType().equalsIgnoreCase("OU") && DEVELOPMENT_OU.equals(rdn.getValue()));
        } catch (InvalidNameException e) {
            throw new IllegalArgumentException("cannot parse the CA's subject: " + ca.getSubjectX500Principal(), e);
        }
    }
}
