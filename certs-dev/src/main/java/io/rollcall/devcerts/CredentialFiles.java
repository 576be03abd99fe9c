package io.rollcall.devcerts;

import io.rollcall.issuer.CertificateAuthority;
import io.rollcall.issuer.CertificateSpec;
import io.rollcall.issuer.Credential;
import io.rollcall.issuer.Keys;
import io.rollcall.issuer.PemText;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.function.Predicate;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.Extension;
import org.jspecify.annotations.Nullable;

/**
 * Manages a certificate file ({@code cert.pem}) and its private key file ({@code key.pem}). Existing files are reused
 * if they are still valid, and are regenerated otherwise.
 */
record CredentialFiles(OutputDirectory output, String certificate, String key) {
    /** Certificates that expire within this time are renewed. */
    static final Duration RENEWAL_MARGIN = Duration.ofDays(1);

    /** @param prefix the start of both file names, such as {@code alpha/node-1/} */
    CredentialFiles(OutputDirectory output, String prefix) {
        this(output, prefix + "cert.pem", prefix + "key.pem");
    }

    Credential renew(CertificateSpec spec, CertificateAuthority issuer, Clock clock) {
        return renew(spec, issuer, expiry -> isValidBeyondRenewalMargin(expiry, clock));
    }

    /** @param keepsExpiry whether an existing certificate that expires at the given time is still suitable */
    Credential renew(CertificateSpec spec, CertificateAuthority issuer, Predicate<Instant> keepsExpiry) {
        Credential existing = loadIfPresent();
        if (existing != null
                && keepsExpiry.test(existing.certificate().getNotAfter().toInstant())
                && matches(existing)
                && isSignedBy(issuer.authority(), existing.certificate())
                && hasNames(spec, existing.certificate())) {
            return existing;
        }
        Credential fresh = issuer.certificate(spec);
        write(fresh);
        return fresh;
    }

    /**
     * Writes the key and the certificate. The key is written first, so that an interrupted run never leaves a new
     * certificate without its key.
     */
    void write(Credential credential) {
        output.writePrivate(key, credential.keyPem());
        output.writePublic(certificate, credential.certificatePem());
    }

    /** Reads the existing credential, or returns null if either file is missing. */
    @Nullable
    Credential loadIfPresent() {
        String certificateText = output.read(certificate);
        String keyText = output.read(key);
        return certificateText == null || keyText == null ? null : read(certificateText, keyText);
    }

    /**
     * Returns whether the private key matches the certificate. A mismatch occurs if dev-certs was interrupted after
     * writing a new key but before writing the new certificate.
     */
    static boolean matches(Credential credential) {
        return Keys.publicOf((ECPrivateKey) credential.key())
                .equals(credential.certificate().getPublicKey());
    }

    static boolean isValidBeyondRenewalMargin(Instant expiresAt, Clock clock) {
        return expiresAt.isAfter(clock.instant().plus(RENEWAL_MARGIN));
    }

    private static boolean isSignedBy(X509Certificate authority, X509Certificate certificate) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false; // Another CA signed the certificate.
        }
    }

    private static boolean hasNames(CertificateSpec spec, X509Certificate certificate) {
        try {
            byte[] expected = spec.alternativeNames().getEncoded(ASN1Encoding.DER);
            byte[] found = certificate.getExtensionValue(Extension.subjectAlternativeName.getId());
            return Arrays.equals(found, new DEROctetString(expected).getEncoded());
        } catch (IOException e) {
            throw new IllegalStateException("Cannot encode the subject alternative names", e);
        }
    }

    Credential read(String certificateText, String keyText) {
        String currentFile = key;
        try {
            ECPrivateKey privateKey = PemText.key(keyText);
            currentFile = certificate;
            return new Credential(privateKey, PemText.certificate(certificateText));
        } catch (GeneralSecurityException e) {
            throw DevCertsException.damaged(output.path(currentFile), e);
        }
    }
}
