package io.rollcall.protocol;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.util.Base64;

/**
 * Computes the fingerprint that identifies a public key. The gateway's records use it to identify a node's key, and a
 * {@link JoinToken} uses it to identify the key of the gateway's CA.
 */
public final class KeyFingerprint {
    private KeyFingerprint() {}

    /** Returns the SHA-256 hash of the key's SubjectPublicKeyInfo (RFC 7469 §2.4), as 43 characters of base64url. */
    public static String of(PublicKey key) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
            return Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK supports SHA-256", e);
        }
    }
}
