package io.rollcall.server.tenant.identity;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multimap;
import com.google.common.collect.Multimaps;
import io.rollcall.protocol.RevocationList;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.tenant.change.Revocation;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Derives each managed namespace's list of the keys that its nodes must refuse among themselves (P3). A revoked or
 * replaced key is listed until its certificates have expired. A list depends only on the stored records and on the
 * current minute, so all gateways agree on it. Thread-safe, and reads only memory.
 */
final class RevocationLists {
    /** The limit keeps an enrollment's reply, which contains the list, below the 256 KiB that clients accept. */
    static final int MAX_KEYS = 3_000;

    /** Allows for a gateway that issued a certificate just before it saw the change, and for a peer's slow clock. */
    private static final Duration MARGIN = Duration.ofMinutes(5);

    private final Multimap<Ref, Entry> entries =
            Multimaps.synchronizedMultimap(Multimaps.newMultimap(new HashMap<>(), HashMultiset::create));
    private final Map<Ref, Cached> cache = new ConcurrentHashMap<>();
    private final BiFunction<Ref, IdentityName, Optional<EnrolledIdentity>> identities;
    private final Clock clock;

    /** @param endedAt when the key stopped getting certificates, or null if that is unknown */
    private record Entry(
            String key,
            IdentityName identity,
            boolean isRevoked,
            boolean isPod,
            @Nullable Instant endedAt) {
        Instant listedUntil(ManagedNamespace namespace) {
            return endedAt == null ? Instant.MAX : RevocationLists.listedUntil(namespace, isPod, endedAt);
        }
    }

    private record Cached(Instant minute, RevocationList list) {}

    RevocationLists(BiFunction<Ref, IdentityName, Optional<EnrolledIdentity>> identities, Clock clock) {
        this.identities = identities;
        this.clock = clock;
    }

    /** Returns the time by which all peers consider the certificates of a key that ended at the given time expired. */
    static Instant listedUntil(ManagedNamespace namespace, boolean isPod, Instant endedAt) {
        Duration lifetime = isPod ? namespace.podLifetime() : namespace.credentialLifetime();
        return namespace.lastExpiry(endedAt, lifetime).plus(MARGIN);
    }

    /** @param count 1 if the record was added, or -1 if it was removed */
    void count(EnrolledIdentity identity, int count) {
        Revocation revocation = identity.revocation();
        if (revocation != null) {
            Entry entry = new Entry(identity.key(), identity.name(), true, identity.pod() != null, revocation.at());
            count(identity.namespace(), entry, count);
        }
        cache.remove(identity.namespace()); // The list also depends on which key holds each identity.
    }

    /** @param count 1 if the record was added, or -1 if it was removed */
    void count(EnrolledKey key, int count) {
        if (key.isBlocked() || key.endedAt() != null) {
            count(
                    key.namespace(),
                    new Entry(key.key(), key.identity(), key.revoked(), key.isPod(), key.endedAt()),
                    count);
            cache.remove(key.namespace());
        }
    }

    private void count(Ref namespace, Entry entry, int count) {
        if (count > 0) {
            entries.put(namespace, entry);
        } else {
            entries.remove(namespace, entry);
        }
    }

    /** @param restoredAt when the store was last restored from a backup */
    RevocationList of(ManagedNamespace namespace, Instant restoredAt) {
        if (!entries.containsKey(namespace.ref())) {
            return RevocationList.EMPTY;
        }
        Instant minute = clock.instant().truncatedTo(ChronoUnit.MINUTES);
        return cache.compute(
                        namespace.ref(),
                        (_, cached) -> cached != null && cached.minute().equals(minute)
                                ? cached
                                : new Cached(minute, build(namespace, minute, restoredAt)))
                .list();
    }

    private RevocationList build(ManagedNamespace namespace, Instant now, Instant restoredAt) {
        Ref ref = namespace.ref();
        // If there are too many keys, those that pods have left behind must not displace a stolen one.
        Comparator<Entry> importance = Comparator.comparing(Entry::isRevoked)
                .thenComparing(entry -> !entry.isPod())
                .thenComparing(entry -> entry.listedUntil(namespace))
                .thenComparing(Entry::key);
        List<Entry> listed = List.copyOf(entries.get(ref)).stream()
                .filter(entry -> now.isBefore(entry.listedUntil(namespace)))
                // A pod may enroll its former key again.
                .filter(entry -> !acceptedKey(ref, entry.identity()).equals(Optional.of(entry.key())))
                .sorted(importance.reversed())
                .limit(MAX_KEYS)
                .toList();
        List<Integer> nodeIds = listed.stream()
                .filter(entry -> entry.isRevoked() && isWithoutSuccessor(ref, entry, restoredAt))
                .flatMap(entry -> entry.identity().nodeId().stream().boxed())
                .toList();
        return RevocationList.of(listed.stream().map(Entry::key).toList(), nodeIds);
    }

    /** A restore may have lost the record of a machine that has received the ID, and that is still running. */
    private boolean isWithoutSuccessor(Ref namespace, Entry entry, Instant restoredAt) {
        return identities
                .apply(namespace, entry.identity())
                .map(holder -> holder.revocation() != null)
                .orElse(entry.endedAt() == null || entry.endedAt().isAfter(restoredAt));
    }

    private Optional<String> acceptedKey(Ref namespace, IdentityName name) {
        return identities
                .apply(namespace, name)
                .filter(holder -> holder.revocation() == null)
                .map(EnrolledIdentity::key);
    }
}
