package io.rollcall.issuer;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;

/**
 * A certificate with its private key.
 *
 * @param key the private key, which {@code toString} omits
 * @param certificate the certificate for the matching public key
 */
public record Credential(PrivateKey key, X509Certificate certificate) {
    /** Returns the key as PEM (PKCS#8). */
    public String keyPem() {
        return PemText.of(key);
    }

    /** Returns the certificate as PEM, without the issuer's certificate. */
    public String certificatePem() {
        return PemText.of(certificate);
    }

    @Override
    public String toString() {
        return "Credential[" + certificate.getSubjectX500Principal() + "]";
    }
}
