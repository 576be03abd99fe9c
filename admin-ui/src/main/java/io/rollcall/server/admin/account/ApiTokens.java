package io.rollcall.server.admin.account;

import com.google.common.base.Splitter;
import com.google.common.collect.Iterables;
import io.rollcall.server.admin.viewer.RoleBindings;
import io.rollcall.server.base.system.Secrets;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.change.Conflicts;
import io.rollcall.server.tenant.change.Revocation;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores API tokens, keyed by the SHA-256 hashes of their secrets. Thread-safe.
 *
 * <p>A token's roles can change after it was stored: an account's personal token always has the roles that the account
 * has now, and roles in deleted teams are dropped. All queries return tokens with these current roles. They omit a
 * token if its owner was removed, or if the owner's {@link TokenOwner#version} has changed, for example with a new
 * password.
 *
 * <p>An expired token remains listed for 30 days. A revoked token is not listed, but its record stays, so that the
 * revocation can be repeated and a script does not renew the token. Either record is removed earlier if a new token
 * needs its name, or if the owner has reached the maximum number of tokens.
 *
 * <pre>
 *   Authorization: Bearer rollcall_J3n0…  ─▶ SHA-256 hash ─▶ stored record (name, owner, roles, expiry time)
 * </pre>
 */
public final class ApiTokens {

    /** A fixed prefix that lets secret scanners recognize a leaked token. */
    private static final String PREFIX = "rollcall_";

    private static final Duration EXPIRED_RETENTION = Duration.ofDays(30);

    /** How long a revoked token for automation is remembered after it would have expired. */
    private static final Duration REVOKED_RETENTION = Duration.ofDays(366);

    /**
     * The maximum number of tokens per user or team. Tenants create these themselves, and must not fill the store (I4).
     */
    private static final int MAX_PER_OWNER = 20;

    /**
     * The maximum number of long-expired tokens that the creation of one token removes. This keeps each creation fast,
     * and still removes old records faster than new ones are added.
     */
    private static final int MAX_COLLECTED = 10;

    private final RecordStore store;
    private final TokenOwners owners;
    private final TokenUses uses;
    private final StoredRecords<ApiToken> tokens;
    private final SecureRandom random;
    private final Clock clock;

    /**
     * A token in a list.
     *
     * @param lastUse the time of the token's latest request, which may be up to an hour out of date, or empty if the
     *     token has never been used
     */
    public record Listed(String key, ApiToken token, Optional<Instant> lastUse) {}

    /** @throws IOException if the store is unreadable or corrupt */
    public ApiTokens(RecordStore store, TokenOwners owners, TokenUses uses, SecureRandom random, Clock clock)
            throws IOException {
        this.store = store;
        this.owners = owners;
        this.uses = uses;
        this.tokens = new StoredRecords<>(store, Kind.API_TOKEN, ApiToken.class);
        this.random = random;
        this.clock = clock;
    }

    public static String generateSecret(SecureRandom random) {
        return PREFIX + Secrets.generate(random);
    }

    /** Returns whether the text starts with the prefix that the secret of every generated API token has. */
    public static boolean hasPrefix(String secret) {
        return secret.startsWith(PREFIX);
    }

    /** Looks up a token by its secret. Returns empty if the token is unknown or has ended in any way. */
    public Optional<ApiToken> find(String secret) {
        return tokens.get(Secrets.fingerprint(secret)).flatMap(this::ifValid);
    }

    /**
     * Returns the {@linkplain ApiToken#userName user name} of the token with this secret, even if it has expired or was
     * revoked. Returns empty if no record of it is left.
     */
    public Optional<String> userNameOf(String secret) {
        return tokens.get(Secrets.fingerprint(secret)).map(ApiToken::userName);
    }

    private Optional<ApiToken> ifValid(ApiToken stored) {
        return owners.current(stored).filter(token -> token.isValid(clock.instant()));
    }

    /** Records that a valid token was used. Blocks on the store at most once an hour for each token. */
    public void recordUse(String secret) {
        String key = Secrets.fingerprint(secret);
        uses.record(key, clock.instant(), tokens.condition(key, _ -> true));
    }

    /**
     * Returns the conditions for writes to the store that are made with this token. They make a write fail if the token
     * has been removed, or its owner's account has changed, since this call.
     *
     * <p>Call this before {@link #find}. In the opposite order, the account could lose a role between the two calls,
     * and a write with the old roles would still satisfy the new conditions.
     */
    public List<Change> conditions(String secret) {
        String key = Secrets.fingerprint(secret);
        List<Change> conditions = new ArrayList<>(List.of(tokens.condition(key, _ -> true)));
        tokens.get(key).ifPresent(stored -> conditions.addAll(owners.conditions(stored.owner())));
        return conditions;
    }

    /** Returns the roles of the valid token that has this {@linkplain ApiToken#userName user name}. */
    public Optional<RoleBindings> accessOf(String user) {
        return tokens.all().stream()
                .filter(token -> token.userName().equals(user))
                .flatMap(token -> ifValid(token).stream())
                .map(ApiToken::access)
                .reduce(RoleBindings::union);
    }

    /** Returns all listed tokens, sorted by owner and name. */
    public List<ApiToken> all() {
        return list(_ -> true).stream().map(Listed::token).toList();
    }

    /** Like {@link #stored}, but omits the revoked tokens, and those that have been renewed. */
    public List<Listed> list(Predicate<ApiToken> filter) {
        Set<String> seen = new HashSet<>();
        return stored(filter).stream()
                .filter(listed ->
                        seen.add(listed.token().userName()) && listed.token().revocation() == null)
                .toList();
    }

    /**
     * Returns the tokens that pass the filter, including those that have ended. They are sorted by owner and name, and
     * the newest of each name comes first. The filter sees the roles that were stored with each token, which may differ
     * from the current roles in the result.
     */
    List<Listed> stored(Predicate<ApiToken> filter) {
        List<Listed> found = new ArrayList<>();
        tokens.matching(filter.and(token -> !isPastRetention(token)))
                .forEach((key, stored) ->
                        owners.current(stored).ifPresent(token -> found.add(new Listed(key, token, uses.last(key)))));
        found.sort(Comparator.comparing(
                Listed::token,
                Comparator.comparing((ApiToken token) -> token.owner().name())
                        .thenComparing(ApiToken::name)
                        .thenComparing(ApiToken::createdAt, Comparator.reverseOrder())));
        return found;
    }

    /**
     * Returns whether a token has been unusable for so long that its record can be deleted. An OIDC user's token is
     * deleted as soon as it expires. Such a user needs a new token every day, and expired ones would clutter the list.
     */
    private boolean isPastRetention(ApiToken token) {
        Duration retention;
        if (token.revocation() != null) {
            retention = token.owner().isPerson() ? EXPIRED_RETENTION : REVOKED_RETENTION;
        } else {
            retention = token.owner().type() == TokenOwner.Type.OIDC_USER ? Duration.ZERO : EXPIRED_RETENTION;
        }
        return !clock.instant().isBefore(token.end().plus(retention));
    }

    public boolean expiresSoon(ApiToken token) {
        return token.expiresSoon(clock.instant());
    }

    /**
     * Refuses a new token if its name is taken, or if its owner already has the maximum number of tokens. This check
     * uses the cached tokens, and does not access the store.
     *
     * @param renewed the key of the token that the new one renews, or null if it renews none
     */
    void requireRoom(ApiToken token, @Nullable String renewed) throws ChangeRefusedException {
        Set<String> names = new HashSet<>();
        for (Map.Entry<String, ApiToken> entry : sameIndex(token).entrySet()) {
            ApiToken old = entry.getValue();
            Revocation revocation = old.revocation();
            if (renewed != null && revocation != null && old.name().equals(token.name())) {
                throw new ChangeRefusedException(
                        "token_revoked",
                        "the token " + token.name() + " was revoked by " + revocation.by() + " on "
                                + revocation.at().truncatedTo(ChronoUnit.SECONDS) + ", so it is not renewed");
            }
            if (!hasEnded(old, token) && !entry.getKey().equals(renewed) && !isLostRenewal(entry, token, renewed)) {
                names.add(old.name());
            }
        }
        if (names.contains(token.name())) {
            throw new ChangeRefusedException(
                    "already_exists",
                    "a token named " + token.name() + " already exists; revoke it, or choose another name");
        }
        if (names.size() >= MAX_PER_OWNER) {
            throw new ChangeRefusedException(
                    token.owner().displayName() + " already has " + MAX_PER_OWNER + " tokens; revoke one first");
        }
    }

    /**
     * Returns whether an earlier attempt at the same renewal has created this token, and nobody has used it. The reply
     * with its secret was then probably lost, and the token must not block the next attempt.
     */
    private boolean isLostRenewal(Map.Entry<String, ApiToken> other, ApiToken token, @Nullable String renewed) {
        return renewed != null
                && other.getValue().name().equals(token.name())
                && uses.last(other.getKey()).isEmpty()
                && tokens.get(renewed)
                        .filter(old -> old.createdAt().isBefore(other.getValue().createdAt()))
                        .isPresent();
    }

    /**
     * Stores a new token. A token that it renews keeps working until it expires, so that copies of it can be replaced.
     *
     * @param conditions what must still be true in the store for the write to succeed, such as that the requesting
     *     user's account is unchanged
     * @return the token's secret, which cannot be retrieved later
     * @throws ChangeRefusedException see {@link #requireRoom}
     * @throws WriteConflictException if one of the conditions fails
     */
    String create(ApiToken token, @Nullable String renewed, List<Change> conditions)
            throws IOException, ChangeRefusedException {
        for (String old : Iterables.limit(tokens.matching(this::isPastRetention).keySet(), MAX_COLLECTED)) {
            remove(old, conditions);
        }
        String secret = generateSecret(random);
        String key = Secrets.fingerprint(secret);
        return Conflicts.retry(() -> {
            Index index = makeRoom(token, renewed, conditions);
            List<Change> others = new ArrayList<>(conditions);
            others.add(index.replacedBy(
                    Stream.concat(index.keys().filter(old -> tokens.get(old).isPresent()), Stream.of(key))));
            if (renewed != null && tokens.get(renewed).isPresent()) {
                others.add(tokens.condition(renewed, old -> old.revocation() == null));
            }
            tokens.replace(key, null, token, others);
            return secret;
        });
    }

    /**
     * Loads all of the owner's tokens into the cache, {@linkplain #requireRoom checks} that the new token is allowed,
     * and returns the owner's current {@link Index}. Removes the old tokens that have the new token's name, except the
     * one that it renews. If the owner has reached the maximum number of tokens, also removes ones that have ended.
     */
    private Index makeRoom(ApiToken token, @Nullable String renewed, List<Change> conditions)
            throws IOException, ChangeRefusedException {
        Index index = readIndex(token);
        for (String key : index.keys().toList()) {
            tokens.refresh(key);
        }
        requireRoom(token, renewed);
        Map<String, ApiToken> existing = sameIndex(token);
        Optional<String> obsolete = existing.entrySet().stream()
                .filter(old -> !old.getKey().equals(renewed))
                .filter(old -> old.getValue().name().equals(token.name())
                        || (existing.size() >= MAX_PER_OWNER && hasEnded(old.getValue(), token)))
                .min(Comparator.comparing(old -> old.getValue().revocation() != null))
                .map(Map.Entry::getKey);
        if (obsolete.isEmpty()) {
            return index;
        }
        remove(obsolete.get(), conditions);
        return makeRoom(token, renewed, conditions);
    }

    /**
     * Returns whether an owner's {@code old} token no longer works at the time when the token {@code newer} is being
     * created. That is the case if the old token has expired or was revoked, or if the owner's
     * {@link TokenOwner#version} has changed, for example with a new password.
     *
     * <p>The owner's current version is taken from {@code newer}, because the cached account may be out of date. If the
     * version in {@code newer} is itself outdated, the conditions passed to {@link #create} make the write fail.
     */
    private static boolean hasEnded(ApiToken old, ApiToken newer) {
        return !old.isValid(newer.createdAt())
                || !old.owner().version().equals(newer.owner().version());
    }

    /**
     * Revokes a token, and any other token of the same owner and name, in one transaction. Tokens that were revoked
     * before keep their revocation.
     *
     * @throws WriteConflictException if the token's record has been removed, or one of the caller's conditions fails
     */
    void revoke(Listed seen, Administrator by) throws IOException {
        Revocation revocation = new Revocation(by.name(), clock.instant(), "");
        Conflicts.retry(() -> {
            // The index is a condition, so that a concurrent renewal cannot add a token that escapes the revocation.
            Index index = readIndex(seen.token());
            List<Change> changes = new ArrayList<>(by.and(List.of(index.replacedBy(index.keys()))));
            List<String> others = new ArrayList<>();
            for (String key :
                    index.keys().filter(key -> !key.equals(seen.key())).toList()) {
                ApiToken other = tokens.refresh(key).orElse(null);
                if (other != null && other.name().equals(seen.token().name()) && other.revocation() == null) {
                    changes.add(tokens.change(key, other, other.revoked(revocation)));
                    others.add(key);
                }
            }
            ApiToken token = tokens.refresh(seen.key()).orElseThrow(WriteConflictException::new);
            tokens.replace(seen.key(), token, token.revocation() == null ? token.revoked(revocation) : token, changes);
            for (String key : others) {
                tokens.refresh(key);
            }
            return token;
        });
    }

    private Map<String, ApiToken> sameIndex(ApiToken token) {
        String name = Index.nameOf(token);
        return tokens.matching(other -> Index.nameOf(other).equals(name));
    }

    private Index readIndex(ApiToken token) throws IOException {
        String name = Index.nameOf(token);
        return new Index(name, store.get(Kind.API_TOKEN_NAME, name));
    }

    /**
     * A stored list of the keys of one user's or team's tokens. Creating a token rewrites this record, so if two
     * gateways create tokens for one owner at the same time, one of the writes fails. That keeps the owner's token
     * names unique, and their number within the maximum.
     *
     * <p>There is no maximum for the tokens that belong to the gateway itself. Only their names must be unique, so
     * there is one index for each name.
     */
    private record Index(String name, @Nullable String value) {
        static String nameOf(ApiToken token) {
            return switch (token.owner().type()) {
                case GATEWAY -> token.name();
                case TEAM -> "team/" + token.owner().version();
                case ACCOUNT, OIDC_USER ->
                    "user/" + Secrets.fingerprint(token.owner().name());
            };
        }

        Stream<String> keys() {
            return Stream.ofNullable(value).flatMap(Splitter.on(' ')::splitToStream);
        }

        Change replacedBy(Stream<String> keys) {
            String joined = keys.collect(Collectors.joining(" "));
            return new Change(Kind.API_TOKEN_NAME, name, value, joined.isEmpty() ? null : joined);
        }
    }

    /** Returns whether any gateway has ever imported this token, even if the token has since been removed. */
    boolean wasImported(String fingerprint) throws IOException {
        return store.get(Kind.IMPORTED_TOKEN, fingerprint) != null;
    }

    /**
     * Imports the API token whose hash is in the gateway's configuration. Each hash can be imported only once. If the
     * hash belongs to a stored token that was created in another way, that token keeps its roles and lifetime.
     *
     * <p>A newly configured token must replace the previous one. All configured tokens have the same
     * {@link ApiToken#createdBy}, so this method ends every other token with that creator in the same transaction.
     * Their records stay, so that an administrator can still revoke what they have created.
     *
     * @throws WriteConflictException if the token was imported before
     */
    void importToken(String fingerprint, ApiToken token) throws IOException {
        Change imported = new Change(
                Kind.IMPORTED_TOKEN, fingerprint, null, token.createdAt().toString());
        ApiToken existing = tokens.get(fingerprint).orElse(null);
        Map<String, ApiToken> replaced = tokens.matching(
                old -> old.createdBy().equals(token.createdBy()) && !old.equals(existing) && !old.isReplaced());
        List<Change> others = new ArrayList<>(List.of(imported));
        for (Map.Entry<String, ApiToken> old : replaced.entrySet()) {
            others.add(
                    tokens.change(old.getKey(), old.getValue(), old.getValue().replacedAt(token.createdAt())));
        }
        tokens.replace(fingerprint, existing, existing == null ? token : existing, others);
        for (String key : replaced.keySet()) {
            tokens.refresh(key);
        }
    }

    /**
     * Removes a token, the time of its last use, and its entry in its owner's index of tokens. Does nothing if the
     * token no longer exists.
     */
    void remove(String key, List<Change> conditions) throws IOException {
        Conflicts.retry(() -> {
            ApiToken token = tokens.refresh(key).orElse(null);
            if (token != null) {
                Index index = readIndex(token);
                List<Change> others = new ArrayList<>(conditions);
                others.add(index.replacedBy(index.keys().filter(other -> !other.equals(key))));
                others.add(uses.removal(key));
                tokens.replace(key, token, null, others);
                uses.forget(key);
            }
            return key;
        });
    }

    /** Removes every token's role in a deleted namespace. */
    public void removeRoles(String namespace, List<Change> conditions) throws IOException {
        for (Map.Entry<String, ApiToken> stored :
                tokens.matching(token -> token.access().hasRoleIn(namespace)).entrySet()) {
            ApiToken token = stored.getValue();
            tokens.replace(
                    stored.getKey(), token, token.withAccess(token.access().without(namespace)), conditions);
        }
    }
}
