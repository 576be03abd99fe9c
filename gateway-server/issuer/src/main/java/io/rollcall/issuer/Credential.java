package io.rollcall.issuer;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Base64;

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

    /**
     * Returns the certificate's SHA-256 thumbprint. A token is bound to this certificate by putting the thumbprint in
     * its {@code cnf.x5t#S256} claim (RFC 8705 §3.1).
     */
    public String thumbprint() {
        return thumbprint(certificate);
    }

    /** Like {@link #thumbprint()}, for any certificate. */
    public static String thumbprint(X509Certificate certificate) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
            return Base64.getUrlEncoder().withoutPadding().encodeToString(digest);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("Cannot encode the certificate", e);
        }
    }

    @Override
    public String toString() {
        return "Credential[" + certificate.getSubjectX500Principal() + "]";
    }
}
