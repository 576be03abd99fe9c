package io.rollcall.server.admin.accounts;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;

/**
 * Generates random secrets and computes their fingerprints (SHA-256 hashes). A 256-bit secret cannot be guessed, so a
 * fast hash is enough to store it safely. User-chosen passwords need {@link PasswordHasher} instead.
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
}
