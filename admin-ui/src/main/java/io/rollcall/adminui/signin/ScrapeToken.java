package io.rollcall.adminui.signin;

import io.rollcall.adminui.accounts.ApiTokens;
import io.rollcall.adminui.accounts.PrivateFiles;
import io.rollcall.adminui.accounts.Secrets;
import io.rollcall.https.BearerHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/**
 * The bearer token that Prometheus and other scrapers send to read {@code /metrics}. The token is generated at the
 * first start and stored in the file {@code metrics-token} in the data directory. To change the token, delete or
 * replace the file and restart the gateway. The token is never logged.
 *
 * <p>An API token that has access to all namespaces is also accepted. Unlike the token in the file, an API token works
 * at every gateway of a gateway cluster. Thread-safe.
 */
public final class ScrapeToken {
    private static final String FILE = "metrics-token";
    private static final int MIN_LENGTH = 16;

    private final byte[] token;
    private final ApiTokens tokens;

    private ScrapeToken(String token, ApiTokens tokens) {
        this.token = token.getBytes(StandardCharsets.UTF_8);
        this.tokens = tokens;
    }

    /**
     * Reads the token from its file, generating the file if it does not exist.
     *
     * @param dataDir the data directory, which is created if it is missing
     * @throws IOException if the file cannot be read or written, or the token in it is too short
     */
    public static ScrapeToken open(Path dataDir, ApiTokens tokens, SecureRandom random) throws IOException {
        Path file = Files.createDirectories(dataDir).resolve(FILE);
        if (!Files.exists(file)) {
            PrivateFiles.write(file, Secrets.generate(random) + "\n");
        }
        String token = Files.readString(file).strip();
        if (token.length() < MIN_LENGTH) {
            throw new IOException(file + ": the token has only " + token.length() + " characters (expected: at least "
                    + MIN_LENGTH + "); delete the file and restart the gateway to generate a new token");
        }
        return new ScrapeToken(token, tokens);
    }

    /**
     * Returns whether the {@code Authorization} header contains either the token from the {@code metrics-token} file or
     * an API token that has access to all namespaces.
     */
    public boolean accepts(@Nullable String authorization) {
        return BearerHeader.token(authorization)
                .filter(presented -> MessageDigest.isEqual(token, presented.getBytes(StandardCharsets.UTF_8))
                        || isForAllNamespaces(presented))
                .isPresent();
    }

    private boolean isForAllNamespaces(String presented) {
        return tokens.find(presented)
                .filter(found -> found.access().everywhere() != null)
                .isPresent();
    }
}
