package io.rollcall.server.admin.accounts;

import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.system.Secrets;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Stores API tokens, keyed by the SHA-256 hashes of their secrets. Expired tokens remain listed for at least 30 days,
 * unless a new token takes their name. Thread-safe.
 *
 * <pre>
 *   Authorization: Bearer rollcall_J3n0…  ─▶ SHA-256 hash ─▶ stored record (name, roles, expiry time)
 * </pre>
 */
public final class ApiTokens {

    /** A fixed prefix that lets secret scanners recognize a leaked token. */
    private static final String PREFIX = "rollcall_";

    private static final Duration EXPIRED_RETENTION = Duration.ofDays(30);

    private final RecordStore store;
    private final StoredRecords<ApiToken> tokens;
    private final SecureRandom random;
    private final Clock clock;

    /** @throws IOException if the store is unreadable or corrupt */
    public ApiTokens(RecordStore store, SecureRandom random, Clock clock) throws IOException {
        this.store = store;
        this.tokens = new StoredRecords<>(store, Kind.API_TOKEN, ApiToken.class);
        this.random = random;
        this.clock = clock;
    }

    public static String generateSecret(SecureRandom random) {
        return PREFIX + Secrets.generate(random);
    }

    /** Looks up a token by its secret. Returns empty if the token is unknown or has expired. */
    public Optional<ApiToken> find(String token) {
        return tokens.get(Secrets.fingerprint(token)).filter(found -> !found.isExpired(clock.instant()));
    }

    /** Returns the write conditions that hold until the token with this secret is removed. */
    public List<Change> conditions(String token) {
        return List.of(tokens.condition(Secrets.fingerprint(token), stored -> true));
    }

    /** Returns the roles of the unexpired token that has this {@linkplain ApiToken#userName user name}. */
    public Optional<RoleBindings> accessOf(String user) {
        return all().stream()
                .filter(token -> token.userName().equals(user) && !token.isExpired(clock.instant()))
                .map(ApiToken::access)
                .findFirst();
    }

    /** Returns all tokens, sorted by name. */
    public List<ApiToken> all() {
        return tokens.all().stream()
                .sorted(Comparator.comparing(ApiToken::name))
                .toList();
    }

    public boolean expiresSoon(ApiToken token) {
        return token.expiresSoon(clock.instant());
    }

    /** Returns the tokens with this name. */
    List<ApiToken> named(String name) {
        return tokens.all().stream().filter(token -> token.name().equals(name)).toList();
    }

    /** Returns whether a token with this name exists and has not expired. */
    public boolean isTaken(String name) {
        return named(name).stream().anyMatch(token -> !token.isExpired(clock.instant()));
    }

    /**
     * Creates a token, and removes any expired token with the same name.
     *
     * @return the token's secret, which cannot be retrieved later
     * @throws WriteConflictException if the name is taken, or the creator's account has changed
     */
    String create(String name, RoleBindings access, Duration lifetime, Actor creator) throws IOException {
        Instant now = clock.instant();
        removeWhere(old -> old.isExpired(old.name().equals(name) ? now : now.minus(EXPIRED_RETENTION)), creator);
        if (isTaken(name)) {
            throw new WriteConflictException();
        }
        String secret = generateSecret(random);
        String key = Secrets.fingerprint(secret);
        // Tokens are not keyed by name, so a separate record prevents two gateways from both using a name. The name is
        // free if the token that last had it no longer exists.
        List<Change> others = new ArrayList<>(creator.conditions());
        String previousKey = store.get(Kind.API_TOKEN_NAME, name);
        others.add(new Change(Kind.API_TOKEN_NAME, name, previousKey, key));
        if (previousKey != null) {
            others.add(Change.check(Kind.API_TOKEN, previousKey, null));
        }
        tokens.replace(key, null, new ApiToken(name, access, creator.user(), now, now.plus(lifetime)), others);
        return secret;
    }

    /** Returns whether any gateway has ever imported this token, even if the token has since been removed. */
    boolean wasImported(String fingerprint) throws IOException {
        return store.get(Kind.IMPORTED_TOKEN, fingerprint) != null;
    }

    /**
     * Stores a token whose secret was generated elsewhere. A token that already exists keeps its roles and lifetime.
     * The same transaction removes the other tokens of its creator.
     *
     * @throws WriteConflictException if the token was imported before
     */
    void importToken(String fingerprint, ApiToken token) throws IOException {
        Change imported = new Change(
                Kind.IMPORTED_TOKEN, fingerprint, null, token.createdAt().toString());
        ApiToken existing = tokens.get(fingerprint).orElse(null);
        Map<String, ApiToken> replaced =
                tokens.matching(old -> old.createdBy().equals(token.createdBy()) && !old.equals(existing));
        List<Change> others = new ArrayList<>(List.of(imported));
        for (Map.Entry<String, ApiToken> old : replaced.entrySet()) {
            others.add(tokens.change(old.getKey(), old.getValue(), null));
        }
        tokens.replace(fingerprint, existing, existing == null ? token : existing, others);
        for (String key : replaced.keySet()) {
            tokens.refresh(key);
        }
    }

    void remove(ApiToken token, Actor actor) throws IOException {
        removeWhere(token::equals, actor);
    }

    /** Removes every token's role in a deleted namespace. */
    public void removeRoles(String namespace, List<Change> conditions) throws IOException {
        for (Map.Entry<String, ApiToken> stored :
                tokens.matching(token -> token.access().hasRoleIn(namespace)).entrySet()) {
            ApiToken token = stored.getValue();
            ApiToken reduced = new ApiToken(
                    token.name(), token.access().without(namespace), token.createdBy(), token.createdAt(), token.end());
            tokens.replace(stored.getKey(), token, reduced, conditions);
        }
    }

    private void removeWhere(Predicate<ApiToken> filter, Actor actor) throws IOException {
        for (Map.Entry<String, ApiToken> token : tokens.matching(filter).entrySet()) {
            String name = token.getValue().name();
            List<Change> others = new ArrayList<>(actor.conditions());
            if (token.getKey().equals(store.get(Kind.API_TOKEN_NAME, name))) {
                others.add(new Change(Kind.API_TOKEN_NAME, name, token.getKey(), null));
            }
            tokens.replace(token.getKey(), token.getValue(), null, others);
        }
    }
}
