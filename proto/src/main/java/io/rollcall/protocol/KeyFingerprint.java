package io.rollcall.protocol;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.util.Base64;

/** Identifies a public key: the node's key in the gateway's records, and the gateway's CA in a {@link JoinToken}. */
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
