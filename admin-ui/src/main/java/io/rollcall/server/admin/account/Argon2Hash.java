package io.rollcall.server.admin.account;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/**
 * An Argon2id hash (RFC 9106) with its parameters. Accounts store it in the PHC string format, such as
 * {@code $argon2id$v=19$m=19456,t=2,p=1$SALT$HASH}. Immutable.
 *
 * <p>Bouncy Castle computes the hash, and allocates its memory only for that time. The library password4j 1.8.4 would
 * keep the whole memory cost of each set of parameters (19 MiB) on the heap permanently.
 */
final class Argon2Hash {
    private static final int MEMORY_KIB = 19 * 1024;
    private static final int PASSES = 2;
    private static final int LANES = 1;
    private static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 32;

    /** The last two groups, the salt and the hash, match only valid Base64 without padding. */
    private static final Pattern FORMAT =
            Pattern.compile("\\$argon2id\\$v=19\\$m=(\\d{1,7}),t=([1-9]\\d?),p=([1-9]\\d?)"
                    + "\\$((?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2,3})?)".repeat(2));

    private final Argon2Parameters parameters;
    private final byte[] hash;

    private Argon2Hash(Argon2Parameters parameters, byte[] hash) {
        this.parameters = parameters;
        this.hash = hash;
    }

    /** Hashes a password with OWASP's first recommended parameters: 19 MiB, two passes, one lane. */
    static Argon2Hash of(String password, SecureRandom random) {
        Argon2Parameters parameters = withRandomSalt(random);
        return new Argon2Hash(parameters, compute(parameters, password, HASH_BYTES));
    }

    /** Returns a hash that matches no password, and takes as long to check as the result of {@link #of}. */
    static Argon2Hash decoy(SecureRandom random) {
        return new Argon2Hash(withRandomSalt(random), randomBytes(random, HASH_BYTES));
    }

    /** Returns empty if the text is not an Argon2id hash of version 19. */
    static Optional<Argon2Hash> parse(String text) {
        Matcher fields = FORMAT.matcher(text);
        if (!fields.matches()) {
            return Optional.empty();
        }
        Argon2Parameters parameters = parameters(
                Integer.parseInt(fields.group(1)),
                Integer.parseInt(fields.group(2)),
                Integer.parseInt(fields.group(3)),
                Base64.getDecoder().decode(fields.group(4)));
        return Optional.of(new Argon2Hash(parameters, Base64.getDecoder().decode(fields.group(5))));
    }

    boolean matches(String password) {
        return MessageDigest.isEqual(hash, compute(parameters, password, hash.length));
    }

    String format() {
        Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
        return "$argon2id$v=19$m=" + parameters.getMemory() + ",t=" + parameters.getIterations() + ",p="
                + parameters.getLanes() + "$" + base64.encodeToString(parameters.getSalt()) + "$"
                + base64.encodeToString(hash);
    }

    private static Argon2Parameters withRandomSalt(SecureRandom random) {
        return parameters(MEMORY_KIB, PASSES, LANES, randomBytes(random, SALT_BYTES));
    }

    private static Argon2Parameters parameters(int memoryKib, int passes, int lanes, byte[] salt) {
        return new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
                .withVersion(Argon2Parameters.ARGON2_VERSION_13)
                .withMemoryAsKB(memoryKib)
                .withIterations(passes)
                .withParallelism(lanes)
                .withSalt(salt)
                .build();
    }

    private static byte[] compute(Argon2Parameters parameters, String password, int length) {
        Argon2BytesGenerator generator = new Argon2BytesGenerator();
        generator.init(parameters);
        byte[] hash = new byte[length];
        generator.generateBytes(password.getBytes(StandardCharsets.UTF_8), hash);
        return hash;
    }

    private static byte[] randomBytes(SecureRandom random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }
}
