package io.rollcall.server.admin.account;

import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Stores when each API token was last used, and updates that time at most once an hour. Thread-safe.
 *
 * <p>The time is not part of the token's own record. A write that is made with a token succeeds only if the token's
 * record is unchanged, so storing a new time in that record would make concurrent writes fail.
 */
public final class TokenUses {
    private static final Duration INTERVAL = Duration.ofHours(1);

    private final StoredRecords<Use> uses;

    /**
     * The keys of the tokens whose time of last use is currently being written to the store. Other requests with the
     * same token skip the write, so a slow store delays only one request per token.
     */
    private final Set<String> writing = ConcurrentHashMap.newKeySet();

    /**
     * The time at which a token was last used. This record is stored as JSON, so renaming a component changes the
     * stored format.
     */
    public record Use(Instant at) {}

    /** @throws IOException if the store is unreadable or corrupt */
    public TokenUses(RecordStore store) throws IOException {
        uses = new StoredRecords<>(store, Kind.API_TOKEN_USE, Use.class);
    }

    Optional<Instant> last(String key) {
        return uses.get(key).map(Use::at);
    }

    /**
     * Records a use of a token. If the store cannot be written, the time is kept only in memory, so that the token's
     * read requests still succeed.
     */
    void record(String key, Instant now, Change tokenExists) {
        Use last = uses.get(key).orElse(null);
        if ((last == null || !now.isBefore(last.at().plus(INTERVAL))) && writing.add(key)) {
            try {
                uses.replaceBestEffort(key, last, new Use(now), List.of(tokenExists));
            } finally {
                writing.remove(key);
            }
        }
    }

    /**
     * Returns the change that deletes a token's time of last use. Add it to the transaction that removes the token, and
     * call {@link #forget} after that transaction.
     */
    Change removal(String key) throws IOException {
        return uses.change(key, uses.refresh(key).orElse(null), null);
    }

    void forget(String key) throws IOException {
        // If the time of last use could not be stored, it exists only in the cache. Refreshing from the store does not
        // drop such an entry, so remove it explicitly.
        uses.refresh(key).ifPresent(cached -> uses.replaceBestEffort(key, cached, null, List.of()));
    }
}
