package io.rollcall.server.access.cert;

import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Builds candidate certification paths from a client certificate to a trust anchor. Paths are built by matching issuer
 * and subject names and key identifiers (RFC 4158 §3.5.12), without verifying signatures. Clients may send certificates
 * in any order and may include roots, duplicates, unrelated certificates and cross-signed CAs. Certificates that are
 * not on any path are ignored (RFC 8446 §4.4.2).
 *
 * <p>For example, assume that the trust bundle contains only "root". The client sends its leaf certificate and two
 * versions of the intermediate CA, one issued by "root" and one by "old root". Each arrow means "is issued by":
 *
 * <pre>
 *   leaf ──► intermediate ──► root       a candidate path
 *   leaf ──► intermediate ──► old root   not a candidate, because "old root" is not a trust anchor
 * </pre>
 *
 * The search is bounded because its input is untrusted. Regardless of the bundle and the chain, validating all
 * candidates costs at most {@value #MAX_SIGNATURES} signature verifications (I4). The JDK's {@code CertPathBuilder}
 * verifies signatures while it searches, which would let an unauthenticated client control the cost.
 */
final class CandidatePaths {
    /**
     * The maximum number of certificates that a client may send, including the leaf.
     *
     * <p>The gateway validates a connection's chain again after the handshake, but by then Netty has kept only its
     * first ten certificates. A chain of more than ten could thus pass the handshake, and then fail that later
     * validation. This limit is low enough that Netty never truncates an accepted chain.
     */
    static final int MAX_CHAIN_LENGTH = 9;

    /** The maximum number of certificates in a path, including the leaf but not the trust anchor. */
    static final int MAX_PATH_LENGTH = 5;

    /**
     * The maximum number of signatures that may have to be verified for one client. Each certificate on a path has one
     * signature, so this limits the combined length of all candidate paths.
     */
    static final int MAX_SIGNATURES = 8;

    private static final int MAX_STEPS = 200;

    private final TrustBundle bundle;
    private final List<X509Certificate> intermediates = new ArrayList<>();
    private final List<Candidate> found = new ArrayList<>();
    private @Nullable String limitReached;
    private int signatures;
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

    /**
     * Searches for the candidate paths.
     *
     * @param sent the certificates that the client sent, leaf first
     */
    CandidatePaths(List<X509Certificate> sent, TrustBundle bundle) {
        this.bundle = bundle;
        X509Certificate leaf = sent.getFirst();
        for (X509Certificate certificate : sent.subList(1, sent.size())) {
            if (isReadable(certificate)
                    && !certificate.equals(leaf)
                    && !bundle.authorities().contains(certificate)
                    && !intermediates.contains(certificate)) {
                addIntermediate(certificate);
            }
        }
        extend(new ArrayList<>(List.of(leaf)));
    }

    /**
     * Returns the candidate paths. If the client sent its certificates in an order that already forms a path, that path
     * comes first.
     */
    List<Candidate> candidates() {
        return found;
    }

    /**
     * Returns a description of the limit that made the search skip a certificate or stop early, or empty if no limit
     * was reached. The search may then have missed a valid path. If the client's chain is refused, this text is
     * therefore added to the error message.
     */
    Optional<String> limitReached() {
        return Optional.ofNullable(limitReached);
    }

    private void addIntermediate(X509Certificate certificate) {
        CertificateLimits.violation(certificate)
                .ifPresentOrElse(
                        violation -> limitReached = "'" + PresentedCertificate.subject(certificate)
                                + "' was ignored because it " + violation,
                        () -> intermediates.add(certificate));
    }

    private void extend(List<X509Certificate> path) {
        X509Certificate last = path.getLast();
        X500Principal issuer = last.getIssuerX500Principal();
        Optional<String> keyId = Extensions.authorityKeyId(last);
        for (TrustedCa anchor : bundle.possibleIssuers(issuer, keyId)) {
            if (signatures + path.size() > MAX_SIGNATURES) {
                limitReached = "there are too many possible issuers to try them all; issue certificates with an"
                        + " authority key identifier, or remove unused CAs of the same name";
                return;
            }
            signatures += path.size();
            found.add(new Candidate(path, anchor));
        }
        if (path.size() == MAX_PATH_LENGTH) {
            return;
        }
        for (X509Certificate next : intermediates) {
            if (++steps > MAX_STEPS) {
                return;
            }
            if (next.getSubjectX500Principal().equals(issuer)
                    && Extensions.mayBeSameKey(keyId, Extensions.subjectKeyId(next))
                    && !path.contains(next)) {
                path.add(next);
                extend(path);
                path.removeLast();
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
        } catch (IllegalStateException _) {
            return false; // The certificate cannot be parsed, so it is skipped instead of failing the handshake.
        }
    }
}
