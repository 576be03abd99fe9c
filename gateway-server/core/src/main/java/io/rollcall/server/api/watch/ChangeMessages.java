package io.rollcall.server.api.watch;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.api.registry.RegistryMessages;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.v1.WatchChange;
import io.rollcall.v1.WatchChanges;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Encodes registry changes as entries of the protobuf message {@link WatchChanges}. Recent encodings are cached, so
 * that a change is encoded only once, regardless of the number of watchers. The cache holds up to {@value #CACHE_SIZE}
 * encodings, which expire after {@link RegistryMessages#CACHE_TTL_NANOS}. Thread-safe.
 */
public final class ChangeMessages {
    /**
     * The maximum number of cached encodings, which equals the number of recent changes that a namespace retains for
     * its watchers. Watchers that have fallen behind may each be reading a different one of those changes. With a
     * smaller cache, they would keep evicting each other's entries.
     */
    private static final int CACHE_SIZE = RegistryStore.RETAINED_ENTRIES;

    // The cache is an array. Changes that are larger than LARGE_BYTES may use only its first MAX_LARGE_ENTRIES
    // elements, so that they cannot fill the whole cache. This bounds the cache's memory.
    private static final int MAX_LARGE_ENTRIES = 1 << 10;
    private static final long LARGE_BYTES = RegistryStore.RETAINED_BYTES / RegistryStore.RETAINED_ENTRIES;

    private final RegistryMessages messages;
    private final Ticker ticker;
    private final AtomicReferenceArray<@Nullable Encoded> cache = new AtomicReferenceArray<>(CACHE_SIZE);

    public ChangeMessages(RegistryMessages messages, Ticker ticker) {
        this.messages = messages;
        this.ticker = ticker;
    }

    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    private record Encoded(LogEntry entry, long createdAtNanos, byte[] bytes) {
        @SuppressWarnings("ReferenceEquality") // cache entries are matched by identity
        boolean isCurrentFor(LogEntry wanted, long now) {
            return entry == wanted && now - createdAtNanos < RegistryMessages.CACHE_TTL_NANOS;
        }
    }

    /**
     * Returns the change encoded as an entry of {@link WatchChanges}, including the protobuf field tag and length
     * prefix. Callers must not modify the array.
     */
    byte[] encoded(NamespaceName namespace, LogEntry entry) {
        int hash = namespace.hashCode() + Long.hashCode(entry.revision());
        int slot = Math.floorMod(hash, CACHE_SIZE);
        int slotIfLarge = Math.floorMod(hash, MAX_LARGE_ENTRIES);
        long now = ticker.read();
        Encoded cached = cache.get(slot);
        if (cached == null || !cached.isCurrentFor(entry, now)) {
            cached = cache.get(slotIfLarge);
        }
        if (cached == null || !cached.isCurrentFor(entry, now)) {
            cached = new Encoded(entry, now, encode(messages.change(namespace, entry.change())));
            cache.set(entry.estimatedBytes() > LARGE_BYTES ? slotIfLarge : slot, cached);
        }
        return cached.bytes;
    }

    private static byte[] encode(WatchChange change) {
        return WatchChanges.newBuilder().addChanges(change).build().toByteArray();
    }
}
