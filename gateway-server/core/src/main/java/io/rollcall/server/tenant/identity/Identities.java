package io.rollcall.server.tenant.identity;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import io.rollcall.protocol.KeyFingerprint;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.trust.EnrolledKeys;
import io.rollcall.server.base.config.NodeIdRange;
import io.rollcall.server.base.identity.Caller;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.tenant.authority.ManagedNamespaces;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.change.Conflicts;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.jointoken.JoinTokenOptions;
import io.rollcall.server.tenant.jointoken.JoinTokenRecord;
import io.rollcall.server.tenant.jointoken.JoinTokens;
import io.rollcall.server.tenant.namespace.record.DeletedNamespaces;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.io.IOException;
import java.security.PublicKey;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Holds the enrolled identities and their keys, and revokes them. Thread-safe. */
public final class Identities {
    /**
     * The bytes that one {@link EnrolledKey} record counts against its namespace's memory budget. Keys are counted
     * separately from identities, because the record of a revoked or replaced key remains after its identity is gone.
     */
    private static final long KEY_BYTES = 1_280;

    private final StoredRecords<EnrolledIdentity> records;
    private final StoredRecords<EnrolledKey> keys;
    private final RevocationLists revocations;
    private final JoinTokens tokens;
    private final GatewayBudget budget;
    private final Clock clock;

    /**
     * The names of each namespace's identities. This index allows listing one namespace without scanning the identities
     * of all others.
     */
    private final SetMultimap<Ref, IdentityName> names = Multimaps.synchronizedSetMultimap(HashMultimap.create());

    /**
     * @param onChange receives the namespace of each changed identity, and must not block
     * @param onAccessLost receives the namespace when a key that was accepted must now be refused, and must not block
     */
    public Identities(
            RecordStore store,
            JoinTokens tokens,
            GatewayBudget budget,
            Consumer<String> onChange,
            Consumer<String> onAccessLost,
            Clock clock)
            throws IOException {
        this.tokens = tokens;
        this.budget = budget;
        this.clock = clock;
        keys = new StoredRecords<>(store, Kind.ENROLLED_KEY, EnrolledKey.class);
        revocations = new RevocationLists(this::find, clock);
        keys.meter((key, count) -> {
            budget.of(key.namespace().name()).addRecords(KEY_BYTES * count);
            revocations.count(key, count);
        });
        records = new StoredRecords<>(
                store, Kind.ENROLLED_IDENTITY, EnrolledIdentity.class, (identity, before, after) -> {
                    index(identity, after != null);
                    if (before != null && accepts(before, before.key()) && !accepts(after, before.key())) {
                        onAccessLost.accept(identity.namespace().name());
                    }
                    onChange.accept(identity.namespace().name());
                });
        records.meter(revocations::count);
        synchronized (records) { // Changes from other gateways wait until the index is built.
            records.all().forEach(identity -> index(identity, true));
        }
    }

    private void index(EnrolledIdentity identity, boolean exists) {
        Ref namespace = identity.namespace();
        if (exists ? names.put(namespace, identity.name()) : names.remove(namespace, identity.name())) {
            budget.of(namespace.name()).addIdentities(exists ? 1 : -1);
        }
    }

    RevocationLists revocations() {
        return revocations;
    }

    /** Returns whether the gateway's memory budget admits another identity. */
    public boolean hasRoom(Ref namespace) {
        return budget.of(namespace.name()).hasRoomForIdentity();
    }

    private static boolean accepts(@Nullable EnrolledIdentity identity, String key) {
        return identity != null
                && identity.revocation() == null
                && identity.key().equals(key);
    }

    /**
     * Returns the lookup with which authentication checks that a certificate's key is currently enrolled in the
     * namespace. The lookup reads only memory.
     */
    public EnrolledKeys keysOf(Ref namespace) {
        return new EnrolledKeys() {
            @Override
            public Optional<String> fingerprintOf(Caller caller) {
                return find(namespace, caller)
                        .filter(found -> found.revocation() == null)
                        .map(EnrolledIdentity::key);
            }

            @Override
            public Absence absenceOf(Caller caller, PublicKey publicKey) {
                String key = KeyFingerprint.of(publicKey);
                EnrolledIdentity holder = find(namespace, caller).orElse(null);
                EnrolledKey known = findCachedKey(namespace, key).orElse(null);
                if ((holder != null
                                && holder.revocation() != null
                                && holder.key().equals(key))
                        || (known != null && known.revoked())) {
                    return Absence.REVOKED;
                }
                if (known == null) {
                    // The presented key has no EnrolledKey record. A pod's former keys may lack one, so if the
                    // identity belongs to a pod, assume that the presented key is one of them.
                    return holder != null && holder.pod() != null ? Absence.SUPERSEDED : Absence.UNKNOWN;
                }
                // If another key holds the identity, this key was replaced, even if its own record does not show that
                // yet.
                return known.replaced() || holder != null ? Absence.SUPERSEDED : Absence.REMOVED;
            }
        };
    }

    public Optional<EnrolledIdentity> find(Ref namespace, Caller caller) {
        return records.get(
                namespace.key(caller.toString().substring(namespace.name().length() + 1)));
    }

    public Optional<EnrolledIdentity> find(Ref namespace, IdentityName name) {
        return records.get(namespace.key(name));
    }

    /** Like {@link #find}, but reads the store, so it includes a change that another gateway has just made. */
    public Optional<EnrolledIdentity> findLatest(Ref namespace, IdentityName name) throws IOException {
        return records.refresh(namespace.key(name));
    }

    /**
     * Returns the record of the key with this fingerprint, or empty if there is none. A pod's current key needs no
     * record. Reads the store instead of the cache.
     */
    public Optional<EnrolledKey> findKey(Ref namespace, String key) throws IOException {
        return keys.refresh(namespace.key(key));
    }

    /** Like {@link #findKey}, but does not read the store, so that anonymous callers cause no load there. */
    public Optional<EnrolledKey> findCachedKey(Ref namespace, String key) {
        return keys.get(namespace.key(key));
    }

    /** Returns a namespace's identities, in no particular order. */
    public Collection<EnrolledIdentity> all(Ref namespace) {
        return List.copyOf(names.get(namespace)).stream()
                .flatMap(name -> find(namespace, name).stream())
                .toList();
    }

    /**
     * Returns the lowest id of the range that no identity has.
     *
     * @param reserved the ids of the namespace's pods, or null if there are none
     * @param skipped further names that must not be returned
     */
    public Optional<IdentityName> firstFree(
            Ref namespace, NodeIdRange range, @Nullable NodeIdRange reserved, Set<IdentityName> skipped) {
        for (long id = range.first(); id <= range.last(); id++) {
            IdentityName name = IdentityName.node((int) id);
            if (reserved != null && reserved.contains(name)) {
                id = reserved.last();
            } else if (!skipped.contains(name) && find(namespace, name).isEmpty()) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    /**
     * Checks that a join token with these options could enroll at least one key.
     *
     * @throws ChangeRefusedException if all IDs that the token permits are taken, reserved for pods or revoked
     */
    public void requireCanEnroll(ManagedNamespace namespace, JoinTokenOptions options) throws ChangeRefusedException {
        IdentityName name = options.identity();
        NodeIdRange range = options.nodeIds();
        NodeIdRange podIds = namespace.podIds();
        if (range != null
                && firstFree(namespace.ref(), range, podIds, Set.of()).isEmpty()
                && all(namespace.ref()).stream()
                        .filter(this::isTemporary)
                        .noneMatch(identity -> range.contains(identity.name(), podIds))) {
            throw new ChangeRefusedException("all node ids from " + range.first() + " to " + range.last()
                    + " are taken or reserved for pods; choose another range, or remove unused nodes");
        }
        if (name != null && podIds != null && podIds.contains(name)) {
            throw new ChangeRefusedException(name + " is reserved for the pods of the namespace's Kubernetes rule");
        }
        if (name != null
                && find(namespace.ref(), name)
                        .filter(identity -> identity.revocation() != null)
                        .isPresent()) {
            throw new ChangeRefusedException(name + " is revoked; to enroll it again, first remove it");
        }
    }

    private boolean isTemporary(EnrolledIdentity identity) {
        return identity.revocation() == null
                && (identity.ephemeral() || identity.state(clock.instant()) == EnrolledIdentity.State.EXPIRED);
    }

    /** Returns the revoked identities of all namespaces. */
    public Collection<EnrolledIdentity> revoked() {
        return records.matching(identity -> identity.revocation() != null).values();
    }

    /** Returns one list for each namespace that has ephemeral identities. */
    public Collection<List<EnrolledIdentity>> ephemeralByNamespace() {
        return records.all().stream()
                .filter(EnrolledIdentity::ephemeral)
                .collect(Collectors.groupingBy(EnrolledIdentity::namespace))
                .values();
    }

    /**
     * Deletes an identity that is not revoked, together with the record of its key, in one transaction. The write fails
     * if the stored identity differs from the given one.
     */
    public void delete(EnrolledIdentity identity) throws IOException {
        String id = identity.namespace().key(identity.key());
        // Delete the key's record only if the identity was enrolled with a join token. A pod's enrollment creates no
        // such record. If one exists for a pod's key, it belongs to another identity that has enrolled the same key
        // with a join token.
        Optional<EnrolledKey> key =
                findKey(identity.namespace(), identity.key()).filter(_ -> identity.pod() == null);
        records.replace(
                key(identity), identity, null, key.isEmpty() ? List.of() : List.of(keys.change(id, key.get(), null)));
        keys.refresh(id);
    }

    /**
     * Stores an identity and the record of its key, and counts a use of the join token, all in one transaction (E2).
     *
     * @param known the existing record of the key that is enrolling, as the caller has read it, or null if there was
     *     none
     * @param previous the existing identity of the same name, or null if there is none. If it has a different key, that
     *     key is replaced and blocked
     */
    public void enroll(
            JoinTokenRecord token,
            @Nullable EnrolledKey known,
            @Nullable EnrolledIdentity previous,
            EnrolledIdentity identity)
            throws IOException {
        String id = identity.namespace().key(identity.key());
        List<Change> changes = new ArrayList<>(replacement(previous, identity));
        changes.add(keys.change(id, known, EnrolledKey.of(identity)));
        withToken(token, token.usedBy(identity.name()), previous, identity, changes);
        refreshKeys(changes);
    }

    /**
     * Stores a pod's identity, and records in the same transaction that its previous key has ended.
     *
     * @param previous the existing identity of the same name, or null if there is none
     */
    public void enrollPod(@Nullable EnrolledIdentity previous, EnrolledIdentity identity) throws IOException {
        List<Change> changes = replacement(previous, identity);
        records.replace(key(identity), previous, identity, changes);
        refreshKeys(changes);
    }

    /** Returns the change that marks the previous holder's key as replaced, or no change if the key stays. */
    private List<Change> replacement(@Nullable EnrolledIdentity previous, EnrolledIdentity identity)
            throws IOException {
        if (previous == null || previous.key().equals(identity.key())) {
            return List.of();
        }
        Ref namespace = identity.namespace();
        EnrolledKey known = findKey(namespace, previous.key()).orElse(null);
        // A Kubernetes cluster can replace its pods' keys without limit, so new records must fit into the budget (I4).
        // A pod's key may also be enrolled as another identity with a join token, which then keeps it.
        if (known == null ? !hasRoom(namespace) : previous.pod() != null && !known.isPod()) {
            return List.of();
        }
        EnrolledKey key = known == null ? EnrolledKey.of(previous) : known;
        return List.of(keys.change(namespace.key(key.key()), known, key.asReplaced(clock.instant())));
    }

    private void refreshKeys(List<Change> changes) throws IOException {
        for (Change change : changes) {
            keys.refresh(change.key());
        }
    }

    /**
     * Stores an identity, and leaves the records of keys as they are.
     *
     * @param previous the record that the caller has seen, or null if the name is free
     */
    public void put(@Nullable EnrolledIdentity previous, EnrolledIdentity identity) throws IOException {
        records.replace(key(identity), previous, identity, List.of());
    }

    /**
     * Restarts the 30 days for which the key of each matching identity stays enrolled without a renewal. Called after a
     * long outage of the gateways, during which no key could renew. Other gateways may do the same concurrently.
     */
    void resume(Predicate<EnrolledIdentity> filter) throws IOException {
        for (String key : records.matching(filter).keySet()) {
            Conflicts.retry(() -> {
                Optional<EnrolledIdentity> identity = records.get(key).filter(filter);
                if (identity.isPresent()) {
                    put(identity.get(), identity.get().resumed(clock.instant()));
                }
                return key;
            });
        }
    }

    /**
     * Revokes an identity (E4). If the join token with which it enrolled is still usable, that token is revoked too,
     * because the revoked machine knows the token's secret and could enroll again.
     *
     * @param seen the identity as the administrator saw it. The revocation is refused if another machine has enrolled
     *     under its name since then
     * @return the id of the join token if it was revoked
     */
    public Optional<String> revoke(Administrator by, EnrolledIdentity seen, String reason)
            throws IOException, ChangeRefusedException {
        IdentityName name = seen.name();
        return Conflicts.retry(() -> {
            // A pod is revoked even if its key has changed since the administrator saw it. It could otherwise evade its
            // revocation by enrolling one new key after another.
            EnrolledIdentity identity = require(
                    seen, latest -> latest.key().equals(seen.key()) || (latest.pod() != null && seen.pod() != null));
            if (identity.revocation() != null) {
                throw new ChangeRefusedException(
                        "already_revoked",
                        name + " was already revoked by "
                                + identity.revocation().by());
            }
            EnrolledIdentity revoked = identity.revoked(new Revocation(by.name(), clock.instant(), reason));
            Optional<JoinTokenRecord> token = identity.joinToken() == null
                    ? Optional.empty()
                    : tokens.findLatest(seen.namespace(), identity.joinToken()).filter(tokens::isUsable);
            if (token.isEmpty()) {
                records.replace(key(identity), identity, revoked, by.conditions());
            } else {
                Revocation cause =
                        new Revocation(by.name(), clock.instant(), name + ", which it had enrolled, was revoked");
                withToken(token.get(), token.get().revoked(cause), identity, revoked, by.conditions());
            }
            return token.map(JoinTokenRecord::id);
        });
    }

    /**
     * Deletes an identity. If the identity was not revoked, its key can enroll again with a usable join token.
     *
     * <p>If the identity was revoked, its key stays blocked permanently. The key may have been stolen, so enrolling it
     * again would also readmit the thief's copy (E4). The block is stored in the key's {@link EnrolledKey} record, which
     * this method creates for a pod's key.
     *
     * @param seen the identity as the administrator saw it. The deletion is refused if its key or its revocation has
     *     changed since then
     */
    public void forget(Administrator by, EnrolledIdentity seen) throws IOException, ChangeRefusedException {
        Ref namespace = seen.namespace();
        Conflicts.retry(() -> {
            EnrolledIdentity identity = require(
                    seen,
                    latest ->
                            latest.key().equals(seen.key()) && Objects.equals(latest.revocation(), seen.revocation()));
            if (identity.revocation() != null) {
                EnrolledKey known = findKey(namespace, identity.key()).orElse(null);
                EnrolledKey key = known == null ? EnrolledKey.of(identity) : known;
                EnrolledKey revoked = key.asRevoked(identity.revocation().at());
                keys.replace(namespace.key(identity.key()), known, revoked, by.conditions());
            }
            records.replace(key(identity), identity, null, by.conditions());
            return identity;
        });
    }

    /**
     * Reads an identity from the store, and refuses the administrator's request if the identity has changed since the
     * administrator saw it. Another machine may have received the same node ID in the meantime.
     */
    private EnrolledIdentity require(EnrolledIdentity seen, Predicate<EnrolledIdentity> isUnchanged)
            throws IOException, ChangeRefusedException {
        return findLatest(seen.namespace(), seen.name())
                .filter(isUnchanged)
                .orElseThrow(() -> new ChangeRefusedException(
                        "conflict", "another request changed " + seen.name() + "; check the node, and try again"));
    }

    /** Replaces a join token's record and an identity's record in one transaction. */
    private void withToken(
            JoinTokenRecord token,
            JoinTokenRecord changedToken,
            @Nullable EnrolledIdentity previous,
            EnrolledIdentity identity,
            List<Change> others)
            throws IOException {
        List<Change> changes = new ArrayList<>(others);
        changes.add(records.change(key(identity), previous, identity));
        try {
            tokens.update(token, changedToken, changes);
        } finally {
            records.refresh(key(identity));
        }
    }

    /**
     * Deletes the identities and key records of deleted namespaces. In other namespaces, deletes a key's record if the
     * key is no longer enrolled and the join token that enrolled it has been deleted. The records of revoked and
     * replaced keys are kept, so that those keys stay blocked. A pod's former key is kept while peers must refuse it.
     */
    void prune(DeletedNamespaces deleted, ManagedNamespaces namespaces) throws IOException {
        for (EnrolledIdentity identity : records.all()) {
            if (deleted.contains(identity.namespace())) {
                records.replace(key(identity), identity, null, List.of());
            }
        }
        for (EnrolledKey key : keys.all()) {
            String id = key.namespace().key(key.key());
            boolean isKept = key.isBlocked() || mayHaveCertificates(key, namespaces);
            if (isKept ? deleted.contains(key.namespace()) : isUnused(key)) {
                keys.replace(id, key, null, List.of());
            } else if (key.isBlocked() && key.endedAt() == null) {
                // An older format has not stored the time. Use the present, so that peers list the key only once more.
                keys.replace(id, key, key.withEnd(clock.instant()), List.of());
            }
        }
    }

    private boolean mayHaveCertificates(EnrolledKey key, ManagedNamespaces namespaces) {
        Instant endedAt = key.endedAt();
        return endedAt != null
                && namespaces
                        .find(key.namespace().name())
                        .map(namespace -> RevocationLists.listedUntil(namespace, key.isPod(), endedAt))
                        .map(clock.instant()::isBefore)
                        .orElse(true);
    }

    /**
     * Returns whether a key's record can be deleted, because the key is no longer enrolled and its join token no longer
     * exists. A token that is missing from the cache is also looked up in the store. The token may be new, and its
     * record can reach this gateway's cache later than the records of the keys that it has enrolled.
     */
    private boolean isUnused(EnrolledKey key) throws IOException {
        Ref namespace = key.namespace();
        return find(namespace, key.identity())
                        .filter(identity -> identity.key().equals(key.key()))
                        .isEmpty()
                && !tokens.contains(namespace, key.joinToken())
                && tokens.findLatest(namespace, key.joinToken()).isEmpty();
    }

    private static String key(EnrolledIdentity identity) {
        return identity.namespace().key(identity.name());
    }
}
