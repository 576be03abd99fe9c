package io.rollcall.server.identity;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.x500.X500Principal;

/**
 * Builds candidate certification paths from a client certificate to a trust anchor. Paths are built by matching issuer
 * and subject names, without verifying signatures. Clients may send certificates in any order and may include roots,
 * duplicates, unrelated certificates and cross-signed CAs. Certificates that are not on any path are ignored (RFC 8446
 * §4.4.2).
 *
 * <p>For example, assume that the trust bundle contains only "root". The client sends its leaf certificate and two
 * versions of the intermediate CA, one issued by "root" and one by "old root". Each arrow means "is issued by":
 *
 * <pre>
 *   leaf ──► intermediate ──► root       a candidate path
 *   leaf ──► intermediate ──► old root   not a candidate, because "old root" is not a trust anchor
 * </pre>
 *
 * The search is bounded because its input is untrusted, and validating each candidate costs up to
 * {@value #MAX_PATH_LENGTH} signature verifications.
 */
final class CandidatePaths {
    /**
     * The maximum number of certificates that a client may send, including the leaf. Netty keeps only the first ten
     * certificates of a chain, so the limit must be below ten. This ensures that a chain long enough to be truncated is
     * refused during the handshake rather than afterward.
     */
    static final int MAX_CHAIN_LENGTH = 9;

    /** The maximum number of certificates in a path, including the leaf but not the trust anchor. */
    static final int MAX_PATH_LENGTH = 5;

    /**
     * The base limit on the number of candidate paths. When an issuer name matches trust anchors, the search raises the
     * limit by the number of matching anchors, so that each anchor can be tried.
     */
    private static final int MAX_CANDIDATES = 8;

    private static final int MAX_STEPS = 200;

    private final Map<X500Principal, List<TrustedCa>> authorities;
    private final List<X509Certificate> intermediates;
    private final List<Candidate> found = new ArrayList<>();
    private int candidateLimit;
    private int steps;

    /**
     * @param path the certification path, leaf first
     * @param authority the trust anchor whose subject name matches the issuer name of the last certificate in the path
     */
    record Candidate(List<X509Certificate> path, TrustedCa authority) {
        Candidate {
            path = List.copyOf(path);
        }
    }

    private CandidatePaths(Map<X500Principal, List<TrustedCa>> authorities, List<X509Certificate> intermediates) {
        this.authorities = authorities;
        this.intermediates = intermediates;
        this.candidateLimit = MAX_CANDIDATES;
    }

    /**
     * Returns the candidate paths. If the client sent its certificates in an order that already forms a path, that path
     * comes first in the result.
     *
     * @param sent the certificates that the client sent, leaf first
     * @param authorities the trust anchors, by subject name
     */
    static List<Candidate> of(List<X509Certificate> sent, Map<X500Principal, List<TrustedCa>> authorities) {
        Set<X509Certificate> seen = new HashSet<>();
        authorities.values().forEach(sameSubject -> sameSubject.forEach(ca -> seen.add(ca.certificate())));
        X509Certificate leaf = sent.get(0);
        seen.add(leaf);
        List<X509Certificate> intermediates = sent.stream()
                .skip(1)
                .filter(certificate -> isReadable(certificate) && seen.add(certificate))
                .toList();
        CandidatePaths paths = new CandidatePaths(authorities, intermediates);
        paths.extend(new ArrayList<>(List.of(leaf)));
        return paths.found;
    }

    private void extend(List<X509Certificate> path) {
        X500Principal issuer = path.get(path.size() - 1).getIssuerX500Principal();
        List<TrustedCa> anchors = authorities.getOrDefault(issuer, List.of());
        candidateLimit = Math.max(candidateLimit, MAX_CANDIDATES + anchors.size());
        for (TrustedCa anchor : anchors) {
            if (found.size() < candidateLimit) {
                found.add(new Candidate(path, anchor));
            }
        }
        if (path.size() == MAX_PATH_LENGTH) {
            return;
        }
        for (X509Certificate next : intermediates) {
            if (found.size() >= candidateLimit || ++steps > MAX_STEPS) {
                return;
            }
            if (next.getSubjectX500Principal().equals(issuer) && !path.contains(next)) {
                path.add(next);
                extend(path);
                path.remove(path.size() - 1);
            }
        }
    }

    /**
     * Returns whether the certificate can be parsed. The TLS layer parses a certificate only on first access, so this
     * method reads a field to force parsing.
     */
    private static boolean isReadable(X509Certificate certificate) {
        try {
            return certificate.getBasicConstraints() >= -1;
        } catch (IllegalStateException e) {
            return false; // The certificate cannot be parsed, so it is skipped instead of failing the handshake.
        }
    }
}
