package io.rollcall.server.admin.account;

import io.rollcall.server.base.system.Secrets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.stream.Collectors;

/**
 * Generates and checks the one-time passwords used for a first sign-in. Each has 24 characters (139 random bits) and
 * cannot be guessed, so it is hashed with SHA-256 instead of a slow password hash.
 */
final class OneTimePassword {

    /** The time after which an unused one-time password stops working. */
    static final Duration LIFETIME = Duration.ofHours(24);

    /** The characters of a generated password. Letters and digits that are easily confused are omitted. */
    private static final String ALPHABET = "ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnpqrstuvwxyz23456789";

    private static final int LENGTH = 24;
    private static final String HASH_PREFIX = "$sha256$";

    private OneTimePassword() {}

    static String generate(SecureRandom random) {
        return random.ints(LENGTH, 0, ALPHABET.length())
                .mapToObj(index -> String.valueOf(ALPHABET.charAt(index)))
                .collect(Collectors.joining());
    }

    static String hash(String password) {
        return HASH_PREFIX + Secrets.fingerprint(password);
    }

    /** Returns whether a stored password hash belongs to a one-time password rather than to a user-chosen password. */
    static boolean isHash(String hash) {
        return hash.startsWith(HASH_PREFIX);
    }

    static boolean matches(String password, String hash) {
        return Secrets.isEqual(hash(password), hash);
    }
}
