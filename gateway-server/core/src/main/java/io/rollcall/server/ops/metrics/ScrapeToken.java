package io.rollcall.server.ops.metrics;

import io.rollcall.https.BearerHeader;
import io.rollcall.server.ops.system.SmallFile;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The bearer token that Prometheus and other scrapers send to read {@code /metrics}. Unless it is a
 * {@link ConfiguredScrapeToken}, the token is generated at the first start and stored in the file {@code metrics-token}
 * in the data directory. To change that token, delete or replace the file and restart the gateway. The token is never
 * logged.
 *
 * <p>An API token that has access to all namespaces is also accepted. Unlike the token in the file, an API token works
 * at every gateway of a gateway cluster. Thread-safe.
 */
public final class ScrapeToken {
    private static final int MIN_LENGTH = 16;
    private static final int RANDOM_BYTES = 32;

    private final Supplier<String> token;
    private final Predicate<String> isApiToken;

    ScrapeToken(Supplier<String> token, Predicate<String> isApiToken) {
        this.token = token;
        this.isApiToken = isApiToken;
    }

    /**
     * Reads the token from its file, generating the file if it does not exist.
     *
     * @param dataDir the data directory, which is created if it is missing
     * @param isApiToken tests whether a bearer token is an API token that has access to all namespaces
     * @throws IOException if the file cannot be read or written, or the token in it is too short
     */
    public static ScrapeToken open(Path dataDir, Predicate<String> isApiToken, SecureRandom random) throws IOException {
        Path file = Files.createDirectories(dataDir).resolve(DataDirectory.METRICS_TOKEN_FILE);
        if (!Files.exists(file)) {
            generate(file, random);
        }
        String token = read(file);
        return new ScrapeToken(() -> token, isApiToken);
    }

    /** Checks the token that an earlier start has generated, if there is one. Changes nothing. */
    public static void check(Path dataDir) throws IOException {
        if (Files.exists(dataDir.resolve(DataDirectory.METRICS_TOKEN_FILE))) {
            read(dataDir.resolve(DataDirectory.METRICS_TOKEN_FILE));
        }
    }

    private static String read(Path file) throws IOException {
        String token = SmallFile.secret(DataDirectory.METRICS_TOKEN_FILE, file);
        if (token.length() < MIN_LENGTH) {
            throw new IOException(file + ": the token has only " + token.length() + " characters (expected: at least "
                    + MIN_LENGTH + "); delete the file and restart the gateway to generate a new token");
        }
        return token;
    }

    /** Writes the file atomically, so that a crash cannot leave a truncated token. */
    private static void generate(Path file, SecureRandom random) throws IOException {
        byte[] secret = new byte[RANDOM_BYTES];
        random.nextBytes(secret);
        String token = Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
        DurableFiles.write(file, (token + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns whether the {@code Authorization} header contains either the token from the {@code metrics-token} file or
     * an API token that has access to all namespaces.
     */
    boolean accepts(@Nullable String authorization) {
        return BearerHeader.token(authorization)
                .filter(presented -> MessageDigest.isEqual(
                                token.get().getBytes(StandardCharsets.UTF_8),
                                presented.getBytes(StandardCharsets.UTF_8))
                        || isApiToken.test(presented))
                .isPresent();
    }
}
