package io.rollcall.adminui.accounts;

import io.rollcall.adminui.ConsoleStore;
import io.rollcall.adminui.StoredRecords;
import io.rollcall.adminui.viewer.Access;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Stores API tokens, keyed by the SHA-256 hashes of their secrets. Expired tokens remain listed for at least 30 days.
 * Thread-safe.
 *
 * <pre>
 *   Authorization: Bearer rollcall_J3n0…  ─▶ SHA-256 hash ─▶ stored record (name, roles, expiry time)
 * </pre>
 */
public final class ApiTokens {

    /** A fixed prefix that lets secret scanners recognize a leaked token. */
    private static final String PREFIX = "rollcall_";

    private static final Duration EXPIRED_RETENTION = Duration.ofDays(30);

    private final StoredRecords<ApiToken> tokens;
    private final SecureRandom random;
    private final Clock clock;

    /** @throws IOException if the store is unreadable or corrupt */
    public ApiTokens(ConsoleStore store, SecureRandom random, Clock clock) throws IOException {
        this.tokens = new StoredRecords<>(store, ConsoleStore.Kind.API_TOKEN, ApiToken.class);
        this.random = random;
        this.clock = clock;
    }

    /** Looks up a token by its secret. Returns empty if the token is unknown or has expired. */
    public Optional<ApiToken> find(String token) {
        return tokens.get(Secrets.fingerprint(token)).filter(found -> !found.isExpired(clock.instant()));
    }

    /** Returns all tokens, sorted by name. */
    public List<ApiToken> all() {
        return tokens.all().stream()
                .sorted(Comparator.comparing(ApiToken::name))
                .toList();
    }

    boolean exists(String name) {
        return tokens.all().stream().anyMatch(token -> token.name().equals(name));
    }

    /**
     * Creates a token.
     *
     * @return the token's secret, which cannot be retrieved later
     */
    synchronized String create(String name, Access access, Duration lifetime, String createdBy) throws IOException {
        if (exists(name)) {
            throw new IllegalStateException("an API token named " + name + " already exists");
        }
        Instant now = clock.instant();
        removeWhere(old -> old.isExpired(now.minus(EXPIRED_RETENTION)));
        String token = PREFIX + Secrets.generate(random);
        tokens.put(Secrets.fingerprint(token), new ApiToken(name, access, createdBy, now, now.plus(lifetime)));
        return token;
    }

    synchronized void remove(String name) throws IOException {
        removeWhere(token -> token.name().equals(name));
    }

    private void removeWhere(Predicate<ApiToken> filter) throws IOException {
        for (String key : tokens.keys(filter)) {
            tokens.remove(key);
        }
    }
}
