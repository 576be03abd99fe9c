package io.rollcall.server.tenant.jointoken;

import static io.rollcall.server.access.limits.NamespaceBudget.RECORD_BYTES;

import io.rollcall.protocol.JoinToken;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.base.system.Secrets;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.change.Conflicts;
import io.rollcall.server.tenant.change.RandomIds;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.namespace.record.DeletedNamespaces;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Creates, verifies and revokes join tokens. Only the hash of a token's secret is stored. Thread-safe. */
public final class JoinTokens {
    /**
     * The maximum number of stored join tokens per namespace. At this limit, a new token replaces the oldest one that
     * is used up, expired or revoked.
     */
    static final int MAX_TOKENS = 1_000;

    /**
     * How long a join token's record is kept after the token expires. A node that presents the token during this time
     * is told that it has expired, instead of that it is unknown.
     */
    private static final Duration RETENTION = Duration.ofDays(7);

    private final StoredRecords<JoinTokenRecord> records;
    private final GatewayBudget budget;
    private final SecureRandom random;
    private final Clock clock;

    /** @param onChange receives the namespace of each changed token, and must not block */
    public JoinTokens(
            RecordStore store, GatewayBudget budget, Consumer<String> onChange, SecureRandom random, Clock clock)
            throws IOException {
        this.budget = budget;
        this.random = random;
        this.clock = clock;
        records = new StoredRecords<>(
                store,
                Kind.JOIN_TOKEN,
                JoinTokenRecord.class,
                (token, _, _) -> onChange.accept(token.namespace().name()));
        records.meter((token, count) -> budget.of(token.namespace().name()).addRecords(RECORD_BYTES * count));
    }

    /** A newly created join token: its stored record, and its secret. The record contains only a hash of the secret. */
    public record Created(JoinTokenRecord stored, JoinToken.Secret secret) {}

    /** Returns the tokens of all namespaces, in no particular order. */
    public Collection<JoinTokenRecord> all() {
        return records.all();
    }

    /** Returns a namespace's tokens, newest first. */
    public List<JoinTokenRecord> all(Ref namespace) {
        return records.matching(token -> token.namespace().equals(namespace)).values().stream()
                .sorted(Comparator.comparing(JoinTokenRecord::createdAt).reversed())
                .toList();
    }

    /** Returns the token that has this id and this secret, whether or not it can still be used. */
    public Optional<JoinTokenRecord> find(Ref namespace, JoinToken.Secret secret) {
        String presented = Secrets.fingerprint(secret.value());
        return records.get(namespace.key(secret.id())).filter(token -> Secrets.isEqual(token.secretHash(), presented));
    }

    /** Reads a token from the store, so the result includes a change that another gateway has just made. */
    public Optional<JoinTokenRecord> findLatest(Ref namespace, String id) throws IOException {
        return records.refresh(namespace.key(id));
    }

    public Created create(Administrator by, Ref namespace, JoinTokenOptions options)
            throws IOException, ChangeRefusedException {
        makeSpace(namespace);
        if (!budget.of(namespace.name()).hasRoomForRecord()) {
            throw new ChangeRefusedException(NamespaceBudget.NO_ROOM);
        }
        JoinToken.Secret secret = new JoinToken.Secret(RandomIds.next(random), Secrets.generate(random));
        String secretHash = Secrets.fingerprint(secret.value());
        JoinTokenRecord token = new JoinTokenRecord(
                namespace, secret.id(), secretHash, options, by.creator(), clock.instant(), 0, null, null);
        records.replace(key(token), null, token, by.conditions());
        return new Created(token, secret);
    }

    private void makeSpace(Ref namespace) throws IOException, ChangeRefusedException {
        List<JoinTokenRecord> existing = all(namespace);
        if (existing.size() >= MAX_TOKENS) {
            JoinTokenRecord oldestFinished = existing.reversed().stream()
                    .filter(token -> !isUsable(token))
                    .findFirst()
                    .orElseThrow(() -> new ChangeRefusedException(namespace.name() + " already has " + MAX_TOKENS
                            + " usable join tokens; revoke some, or create one token with several uses"));
            records.replace(key(oldestFinished), oldestFinished, null, List.of());
        }
    }

    public void revoke(Administrator by, Ref namespace, String id, String reason)
            throws IOException, ChangeRefusedException {
        Conflicts.retry(() -> {
            JoinTokenRecord token = findLatest(namespace, id)
                    .orElseThrow(
                            () -> new ChangeRefusedException(namespace.name() + " has no join token with this id"));
            if (token.revocation() != null) {
                throw new ChangeRefusedException(
                        "already_revoked",
                        "the join token was already revoked by "
                                + token.revocation().by());
            }
            update(token, token.revoked(new Revocation(by.name(), clock.instant(), reason)), by.conditions());
            return token;
        });
    }

    public boolean isUsable(JoinTokenRecord token) {
        return token.state(clock.instant()) == JoinTokenRecord.State.USABLE;
    }

    public boolean contains(Ref namespace, String id) {
        return records.get(namespace.key(id)).isPresent();
    }

    /** Replaces a join token's record with {@code changed}, and applies {@code others} in the same transaction. */
    public void update(JoinTokenRecord token, JoinTokenRecord changed, List<Change> others) throws IOException {
        records.replace(key(token), token, changed, others);
    }

    /** Deletes the tokens that expired long ago, and those of deleted namespaces. */
    public void prune(DeletedNamespaces deleted) throws IOException {
        Instant cutoff = clock.instant().minus(RETENTION);
        for (JoinTokenRecord token : records.all()) {
            if (token.expiresAt().isBefore(cutoff) || deleted.contains(token.namespace())) {
                records.replace(key(token), token, null, List.of());
            }
        }
    }

    private static String key(JoinTokenRecord token) {
        return token.namespace().key(token.id());
    }
}
