package io.rollcall.server.access.cert;

import io.rollcall.server.access.cert.CandidatePaths.Candidate;
import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates a certification path (RFC 5280 §6). It checks signatures, validity periods, constraints (including those of
 * the trust anchor), and the strength of keys and signatures.
 *
 * <p>A specific failure reason, such as expiry, is reported only if the path's signatures are valid. A path with an
 * invalid signature is always reported as untrusted. Without this rule, an attacker could forge an expired certificate
 * in a CA's name, and learn from the TLS alert whether the gateway trusts that CA.
 */
final class PathValidator {
    private PathValidator() {}

    /**
     * Validates the candidate and returns its full path, from the leaf to the trust anchor.
     *
     * @throws CertificateRefusedException if the path is invalid
     */
    static List<X509Certificate> validate(Candidate candidate, Instant at) throws CertificateRefusedException {
        try {
            requireFewConstrainedNames(candidate);
            pkix(candidate, at);
            candidate.authority().checkConstraints(candidate.path(), Date.from(at));
            requireStrong(candidate.path());
        } catch (CertificateRefusedException e) {
            if (e.reason() != Reason.CERTIFICATE_UNTRUSTED) {
                requireSigned(candidate);
            }
            throw e;
        }
        return Stream.concat(
                        candidate.path().stream(),
                        Stream.of(candidate.authority().certificate()))
                .toList();
    }

    private static void requireFewConstrainedNames(Candidate candidate) throws CertificateRefusedException {
        List<X509Certificate> path = candidate.path();
        if (candidate.authority().nameConstraints().isEmpty()
                && path.stream()
                        .allMatch(certificate -> certificate.getExtensionValue(Extensions.NAME_CONSTRAINTS) == null)) {
            return;
        }
        for (X509Certificate certificate : path) {
            Optional<String> violation = CertificateLimits.violationUnderNameConstraints(certificate);
            if (violation.isPresent()) {
                throw new CertificateRefusedException(
                        Reason.CERTIFICATE_CONSTRAINT,
                        name(path, certificate) + "is subject to name constraints and " + violation.get());
            }
        }
    }

    private static void pkix(Candidate candidate, Instant at) throws CertificateRefusedException {
        List<X509Certificate> path = candidate.path();
        try {
            PKIXParameters parameters =
                    new PKIXParameters(Set.of(candidate.authority().anchor()));
            parameters.setRevocationEnabled(false);
            parameters.setDate(Date.from(at));
            parameters.setSigProvider(SignatureProviders.forChain(path));
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(path), parameters);
        } catch (CertPathValidatorException e) {
            throw refused(path, e);
        } catch (GeneralSecurityException e) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_UNREADABLE, "the certification path cannot be validated: " + e.getMessage(), e);
        }
    }

    private static CertificateRefusedException refused(List<X509Certificate> path, CertPathValidatorException e) {
        int index = e.getIndex();
        X509Certificate failing = index < 0 || index >= path.size() ? path.getFirst() : path.get(index);
        String name = name(path, failing);
        if (e.getReason() == BasicReason.EXPIRED) {
            return new CertificateRefusedException(
                    Reason.CERTIFICATE_EXPIRED,
                    name + "expired on " + failing.getNotAfter().toInstant(),
                    e);
        }
        if (e.getReason() == BasicReason.NOT_YET_VALID) {
            return new CertificateRefusedException(
                    Reason.CERTIFICATE_NOT_YET_VALID,
                    name + "is not valid before " + failing.getNotBefore().toInstant(),
                    e);
        }
        if (e.getReason() == BasicReason.ALGORITHM_CONSTRAINED) {
            return new CertificateRefusedException(
                    Reason.CERTIFICATE_WEAK, name + "uses an algorithm that is disabled in this JVM", e);
        }
        if (e.getReason() == BasicReason.INVALID_SIGNATURE) {
            return untrusted(e);
        }
        return new CertificateRefusedException(
                Reason.CERTIFICATE_CONSTRAINT, name + "violates a constraint: " + e.getMessage(), e);
    }

    private static void requireStrong(List<X509Certificate> path) throws CertificateRefusedException {
        for (X509Certificate certificate : path) {
            Optional<String> weakness = CertificateStrength.weakness(certificate.getPublicKey())
                    .or(() -> CertificateStrength.weakSignature(certificate));
            if (weakness.isPresent()) {
                throw new CertificateRefusedException(
                        Reason.CERTIFICATE_WEAK, name(path, certificate) + weakness.get());
            }
        }
    }

    private static void requireSigned(Candidate candidate) throws CertificateRefusedException {
        PublicKey signer = candidate.authority().certificate().getPublicKey();
        String provider = SignatureProviders.forChain(candidate.path());
        for (int i = candidate.path().size() - 1; i >= 0; i--) {
            X509Certificate certificate = candidate.path().get(i);
            try {
                if (provider == null) {
                    certificate.verify(signer);
                } else {
                    certificate.verify(signer, provider);
                }
            } catch (GeneralSecurityException e) {
                throw untrusted(e);
            }
            signer = certificate.getPublicKey();
        }
    }

    static CertificateRefusedException untrusted(@Nullable GeneralSecurityException cause) {
        return new CertificateRefusedException(
                Reason.CERTIFICATE_UNTRUSTED,
                "the certificate was not issued by a CA in the namespace's trust bundle",
                cause);
    }

    /**
     * Returns the words with which an error message about the given certificate begins. They identify the certificate
     * within its path.
     */
    private static String name(List<X509Certificate> path, X509Certificate certificate) {
        return certificate.equals(path.getFirst())
                ? "the certificate "
                : "'" + PresentedCertificate.subject(certificate) + "' in the certification path ";
    }
}
