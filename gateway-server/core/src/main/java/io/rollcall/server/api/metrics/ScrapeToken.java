package io.rollcall.server.api.metrics;

import io.rollcall.server.access.https.BearerHeader;
import io.rollcall.server.base.system.OwnerOnly;
import io.rollcall.server.base.system.Secrets;
import io.rollcall.server.base.system.SmallFile;
import io.rollcall.server.store.DataDirectory;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The bearer token that Prometheus and other scrapers send to read {@code /metrics}. The token is never logged.
 * Thread-safe.
 *
 * <p>Unless {@code metrics-token-file} is set (see {@link ConfiguredScrapeToken}), the token is in the file
 * {@code metrics-token} in the data directory. The store keeps a copy, from which the gateway recreates a missing file,
 * so the token survives a restore. To change the token, replace the file's content and restart the gateway.
 * In a gateway cluster, do so at every gateway, because each prefers its own file to the store's copy.
 */
public final class ScrapeToken {
    private static final int MIN_LENGTH = 16;
    private static final String KEY = "generated";

    private final Supplier<String> token;

    ScrapeToken(Supplier<String> token) {
        this.token = token;
    }

    /**
     * Reads the token from its file or, if there is no file, from the store. If neither has a token, generates one.
     * Afterward, both the file and the store have the token.
     *
     * @param dataDir the data directory, which is created if it is missing
     * @throws IOException if the file cannot be read or written, or the token in it is too short
     */
    public static ScrapeToken open(Path dataDir, RecordStore store, SecureRandom random) throws IOException {
        Path file = Files.createDirectories(dataDir).resolve(DataDirectory.METRICS_TOKEN_FILE);
        String fromFile = Files.exists(file) ? read(file) : null;
        String token = synchronize(store, fromFile, random);
        if (fromFile == null) {
            OwnerOnly.write(file, (token + "\n").getBytes(StandardCharsets.UTF_8));
        }
        return new ScrapeToken(() -> token);
    }

    /** Checks that the token file in the data directory is valid, if that file exists. Changes nothing. */
    public static void check(Path dataDir) throws IOException {
        if (Files.exists(dataDir.resolve(DataDirectory.METRICS_TOKEN_FILE))) {
            read(dataDir.resolve(DataDirectory.METRICS_TOKEN_FILE));
        }
    }

    private static String read(Path file) throws IOException {
        String token = SmallFile.secret(DataDirectory.METRICS_TOKEN_FILE, file);
        if (token.length() < MIN_LENGTH) {
            throw new IOException(file + ": the token has only " + token.length() + " characters (expected: at least "
                    + MIN_LENGTH + "); write a longer token to the file, or delete it to use the stored token");
        }
        return token;
    }

    /**
     * Chooses the token, saves it in the store, and returns it. The token from the file takes precedence over the one
     * in the store. If there is neither, a new one is generated. Retries if another gateway stores a token at the same
     * time.
     */
    private static String synchronize(RecordStore store, @Nullable String fromFile, SecureRandom random)
            throws IOException {
        while (true) {
            String stored = store.get(Kind.METRICS_TOKEN, KEY);
            if (fromFile == null && stored != null) {
                return StoredRecords.fromJson(Kind.METRICS_TOKEN, stored, String.class);
            }
            String token = fromFile == null ? Secrets.generate(random) : fromFile;
            Change change = new Change(Kind.METRICS_TOKEN, KEY, stored, StoredRecords.toJson(token));
            if (!change.isWrite() || store.commit(List.of(change))) {
                return token;
            }
        }
    }

    /** Returns whether the {@code Authorization} header contains this token. */
    boolean accepts(@Nullable String authorization) {
        return BearerHeader.token(authorization)
                .filter(presented -> Secrets.isEqual(token.get(), presented))
                .isPresent();
    }
}
