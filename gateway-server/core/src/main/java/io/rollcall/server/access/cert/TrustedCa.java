package io.rollcall.server.access.cert;

import io.rollcall.server.access.cert.HandshakeFailure.Reason;
import java.io.IOException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.Date;
import java.util.List;
import java.util.Optional;

/**
 * A trust anchor from a trust bundle, together with the constraints in its own certificate. This class checks the
 * anchor's validity period and constraints because the JDK's PKIX validator does not: RFC 5280 §6.1.1 leaves these
 * checks to the application, and the JDK does not support name constraints on an anchor. Immutable.
 *
 * @param nameConstraints the CA's DER-encoded name constraints, if it has any (RFC 5280 §4.2.1.10)
 * @param keyId the CA's subject key identifier in hex, if it has one
 */
record TrustedCa(
        X509Certificate certificate, TrustAnchor anchor, Optional<byte[]> nameConstraints, Optional<String> keyId) {

    /** @throws IllegalArgumentException if the certificate's name constraints cannot be parsed */
    static TrustedCa of(X509Certificate certificate) {
        Optional<byte[]> names = Extensions.value(certificate, Extensions.NAME_CONSTRAINTS);
        names.ifPresent(TrustedCa::selector);
        return new TrustedCa(
                certificate, new TrustAnchor(certificate, null), names, Extensions.subjectKeyId(certificate));
    }

    /**
     * Creates a selector that matches certificates satisfying the name constraints. Each check needs a new selector,
     * because selectors initialize lazily and are not thread-safe.
     */
    private static X509CertSelector selector(byte[] nameConstraints) {
        X509CertSelector selector = new X509CertSelector();
        try {
            selector.setNameConstraints(nameConstraints);
        } catch (IOException e) {
            throw new IllegalArgumentException("the name constraints cannot be parsed", e);
        }
        return selector;
    }

    /**
     * Checks that this CA is within its validity period and that the path satisfies the CA's constraints.
     *
     * @param path the certification path, leaf first, excluding this CA
     */
    void checkConstraints(List<X509Certificate> path, Date now) throws CertificateRefusedException {
        try {
            certificate.checkValidity(now);
        } catch (CertificateExpiredException e) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_EXPIRED,
                    name() + " expired on " + certificate.getNotAfter().toInstant(),
                    e);
        } catch (CertificateNotYetValidException e) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_NOT_YET_VALID,
                    name() + " is not valid before "
                            + certificate.getNotBefore().toInstant(),
                    e);
        }
        long intermediates = path.stream()
                .skip(1)
                .filter(ca -> !isSelfIssued(ca))
                .count(); // The path length limit excludes self-issued certificates (RFC 5280 §4.2.1.9).
        if (intermediates > certificate.getBasicConstraints()) {
            throw new CertificateRefusedException(
                    Reason.CERTIFICATE_CONSTRAINT,
                    name() + " permits at most " + certificate.getBasicConstraints()
                            + " intermediate CAs (pathLenConstraint), but the certification path has " + intermediates);
        }
        if (nameConstraints.isPresent()) {
            checkNameConstraints(path, selector(nameConstraints.get()));
        }
    }

    private void checkNameConstraints(List<X509Certificate> path, X509CertSelector permitted)
            throws CertificateRefusedException {
        for (int i = 0; i < path.size(); i++) {
            X509Certificate certificate = path.get(i);
            // Name constraints do not apply to self-issued intermediate certificates (RFC 5280 §6.1.3 (b)).
            boolean isChecked = i == 0 || !isSelfIssued(certificate);
            if (isChecked && !permitted.match(certificate)) {
                throw new CertificateRefusedException(
                        Reason.CERTIFICATE_CONSTRAINT,
                        name() + " has name constraints that do not permit the names in the certificate '"
                                + PresentedCertificate.subject(certificate) + "'");
            }
        }
    }

    private static boolean isSelfIssued(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
    }

    private String name() {
        return "the CA '" + PresentedCertificate.subject(certificate) + "'";
    }
}
