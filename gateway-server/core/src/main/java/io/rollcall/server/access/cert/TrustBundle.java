package io.rollcall.server.access.cert;

import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.base.system.StartRefusedException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.security.auth.x500.X500Principal;

/** The trust anchors (CA certificates) of one namespace. This class is immutable and thread-safe. */
public final class TrustBundle {
    static final int MAX_CAS = 100;

    /** The maximum number of CAs that have the same name and cannot be distinguished by their key identifiers. */
    static final int MAX_AMBIGUOUS_CAS = 4;

    private static final String DEVELOPMENT_OU = "Rollcall development";

    private final String source;
    private final Set<X509Certificate> authorities;
    private final List<CertificateInfo> summaries;
    /** The CAs by subject name. Each list starts with the CA that expires last, which is the most likely issuer. */
    private final Map<X500Principal, List<TrustedCa>> bySubject;

    private TrustBundle(String source, List<TrustedCa> authorities) {
        this.source = source;
        this.authorities = authorities.stream().map(TrustedCa::certificate).collect(Collectors.toUnmodifiableSet());
        this.summaries = this.authorities.stream().map(CertificateInfo::of).toList();
        this.bySubject = authorities.stream()
                .sorted(Comparator.comparing((TrustedCa ca) -> ca.certificate().getNotAfter())
                        .reversed())
                .collect(Collectors.groupingBy(ca -> ca.certificate().getSubjectX500Principal()));
    }

    /**
     * Loads a trust bundle. The file may contain expired CAs. Certificates issued by an expired CA are refused, but the
     * other CAs remain usable.
     *
     * @param purpose a description of the file for error messages, such as "trust bundle of alpha" for namespace alpha
     * @throws IllegalArgumentException if the file is not a valid bundle or exceeds a limit
     * @throws StartRefusedException if the file contains a development CA and {@code dev} is not set
     */
    static TrustBundle load(String purpose, InputFile file, boolean dev) {
        String source = purpose + ": " + file;
        List<X509Certificate> authorities =
                PemFile.certificates(purpose, file).stream().distinct().toList();
        for (X509Certificate ca : authorities) {
            if (!dev && isDevelopmentCa(ca)) {
                throw new StartRefusedException(name(source, ca)
                        + "is a development CA; use a production CA, or set dev: true in the configuration file");
            }
        }
        return of(source, authorities);
    }

    /**
     * @param source a description of the bundle for error messages
     * @throws IllegalArgumentException if the certificates are not a valid bundle or exceed a limit
     */
    static TrustBundle of(String source, List<X509Certificate> authorities) {
        if (authorities.size() > MAX_CAS) {
            throw new IllegalArgumentException(source + " contains " + authorities.size() + " CAs (expected: at most "
                    + MAX_CAS + "); remove the CAs that do not issue client certificates");
        }
        TrustBundle bundle = new TrustBundle(
                source, authorities.stream().map(ca -> authority(source, ca)).toList());
        bundle.bySubject.values().forEach(bundle::requireDistinguishable);
        return bundle;
    }

    private static TrustedCa authority(String source, X509Certificate ca) {
        if (ca.getBasicConstraints() < 0) {
            throw new IllegalArgumentException(name(source, ca)
                    + "is not a CA (it lacks basicConstraints CA:TRUE); the bundle may contain only CA certificates");
        }
        // A trust anchor's own signature is never verified, so check only the strength of the anchor's key.
        CertificateStrength.weakness(ca.getPublicKey()).ifPresent(weakness -> {
            throw new IllegalArgumentException(name(source, ca) + weakness + "; use a CA with a stronger key");
        });
        CertificateLimits.violation(ca).ifPresent(violation -> {
            throw new IllegalArgumentException(name(source, ca) + violation + "; use a CA within this limit");
        });
        try {
            return TrustedCa.of(ca);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name(source, ca) + "cannot be used: " + e.getMessage(), e);
        }
    }

    private void requireDistinguishable(List<TrustedCa> sameName) {
        for (TrustedCa ca : sameName) {
            long count = sameName.stream()
                    .filter(other -> other.keyId().isEmpty() || other.keyId().equals(ca.keyId()))
                    .count();
            if (count > MAX_AMBIGUOUS_CAS) {
                throw new IllegalArgumentException(name(source, ca.certificate()) + "is the name of " + count
                        + " CAs whose subject key identifiers are equal or missing (expected: at most "
                        + MAX_AMBIGUOUS_CAS + "); remove the CAs that are no longer used");
            }
        }
    }

    /**
     * Checks that this bundle may replace the active one. The replacement is refused if all CAs in this bundle have
     * expired and none of them is in the active bundle, because every client would be disconnected.
     *
     * <p>If all CAs in this bundle have expired but one of them is also in the active bundle, the replacement is
     * accepted. The administrator may have deleted the valid CAs from the file on purpose, to revoke them. Refusing
     * that change would also block every other revocation in the same reload.
     */
    void requireCanReplace(TrustBundle active, Instant now) {
        if (authorities.stream().allMatch(ca -> isExpired(ca, now) && !active.authorities.contains(ca))) {
            X509Certificate last = Collections.max(authorities, Comparator.comparing(X509Certificate::getNotAfter));
            throw new IllegalArgumentException(
                    name(source, last) + "expired on " + last.getNotAfter().toInstant()
                            + (authorities.size() > 1
                                    ? ", and all other CAs in the file have expired too; add a valid CA certificate"
                                    : "; renew the CA certificate"));
        }
    }

    private static String name(String source, X509Certificate ca) {
        return source + ": '" + ca.getSubjectX500Principal() + "' ";
    }

    private static boolean isExpired(X509Certificate ca, Instant now) {
        return ca.getNotAfter().toInstant().isBefore(now);
    }

    /** Returns the trust anchors, including any that have expired. */
    public Set<X509Certificate> authorities() {
        return authorities;
    }

    /** Returns a summary of each trust anchor, in no particular order. */
    public List<CertificateInfo> summaries() {
        return summaries;
    }

    /** Describes each CA that has expired by {@code now}, including its expiry time. The descriptions are sorted. */
    public List<String> describeExpired(Instant now) {
        return authorities.stream()
                .filter(ca -> isExpired(ca, now))
                .map(ca -> "'" + ca.getSubjectX500Principal() + "' on "
                        + ca.getNotAfter().toInstant())
                .sorted()
                .toList();
    }

    /**
     * Returns the CAs that may have signed a certificate or CRL, judging by their names and key identifiers.
     *
     * @param keyId the authority key identifier of the certificate or CRL. If it is empty, only names are compared.
     */
    List<TrustedCa> possibleIssuers(X500Principal name, Optional<String> keyId) {
        return bySubject.getOrDefault(name, List.of()).stream()
                .filter(ca -> Extensions.mayBeSameKey(keyId, ca.keyId()))
                .toList();
    }

    public boolean hasDevelopmentCa() {
        return authorities().stream().anyMatch(TrustBundle::isDevelopmentCa);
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
