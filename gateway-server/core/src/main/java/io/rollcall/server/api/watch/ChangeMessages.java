package io.rollcall.server.api.watch;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.api.registry.RegistryMessages;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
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
    private static final int CACHE_SIZE = 1 << 10;

    private final RegistryMessages messages;
    private final Ticker ticker;
    private final AtomicReferenceArray<@Nullable Encoded> cache = new AtomicReferenceArray<>(CACHE_SIZE);

    public ChangeMessages(RegistryMessages messages, Ticker ticker) {
        this.messages = messages;
        this.ticker = ticker;
    }

    @SuppressWarnings("ArrayRecordComponent") // instances are never compared
    private record Encoded(LogEntry entry, long createdAtNanos, byte[] bytes) {}

    /**
     * Returns the change encoded as an entry of {@link WatchChanges}, including the protobuf field tag and length
     * prefix. Callers must not modify the array.
     */
    @SuppressWarnings("ReferenceEquality") // cache entries are matched by identity
    byte[] encoded(NamespaceName namespace, LogEntry entry) {
        int slot = (namespace.hashCode() + Long.hashCode(entry.revision())) & (CACHE_SIZE - 1);
        Encoded cached = cache.get(slot);
        long now = ticker.read();
        if (cached == null
                || cached.entry != entry
                || now - cached.createdAtNanos >= RegistryMessages.CACHE_TTL_NANOS) {
            cached = new Encoded(entry, now, encode(messages.change(namespace, entry.change())));
            cache.set(slot, cached);
        }
        return cached.bytes;
    }

    private static byte[] encode(WatchChange change) {
        return WatchChanges.newBuilder().addChanges(change).build().toByteArray();
    }
}
