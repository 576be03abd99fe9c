package io.rollcall.server.base.system;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Generates random secrets and computes their fingerprints (SHA-256 hashes). A 256-bit secret cannot be guessed, so a
 * fast hash is enough to store it safely. User-chosen passwords need a slow hash instead.
 */
public final class Secrets {

    private static final int RANDOM_BYTES = 32;

    private Secrets() {}

    /** Returns 256 random bits, encoded as 43 base64url characters. */
    public static String generate(SecureRandom random) {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /** Returns the SHA-256 hash of a secret in hexadecimal, which is safe to store and compare. */
    public static String fingerprint(String secret) {
        return Hashing.sha256().hashString(secret, StandardCharsets.UTF_8).toString();
    }

    /** Compares two secrets in constant time. */
    public static boolean isEqual(String expected, @Nullable String given) {
        return given != null && MessageDigest.isEqual(bytes(expected), bytes(given));
    }

    /** Returns the HMAC-SHA256 of a value. */
    public static HashCode hmac(String key, String value) {
        return Hashing.hmacSha256(bytes(key)).hashBytes(bytes(value));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
