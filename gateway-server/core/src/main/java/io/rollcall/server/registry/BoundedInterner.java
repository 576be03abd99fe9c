package io.rollcall.server.registry;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Deduplicates equal values to save memory. This pays off because the nodes of a cluster mostly register with identical
 * capability and metadata strings.
 *
 * <p>This is a fixed-size, direct-mapped cache: each value hashes to one bucket and evicts the value that was there.
 * After an eviction, equal values may be separate instances, which is harmless apart from the extra memory. A lookup is
 * a single array read. Speed matters because each node registration does about ten lookups. Thread-safe.
 *
 * @param <T> the type of the values, which must be immutable
 */
final class BoundedInterner<T> {
    private final AtomicReferenceArray<T> buckets;

    /** @param capacity the number of buckets, which must be a power of two */
    BoundedInterner(int capacity) {
        this.buckets = new AtomicReferenceArray<>(capacity);
    }

    /** Returns the cached instance that equals the value, if there is one. */
    Optional<T> find(T value) {
        T cached = buckets.get(bucketOf(value));
        return value.equals(cached) ? Optional.of(cached) : Optional.empty();
    }

    /** Returns the cached instance that equals the value. If there is none, caches and returns the value itself. */
    T intern(T value) {
        return find(value).orElseGet(() -> {
            buckets.set(bucketOf(value), value);
            return value;
        });
    }

    private int bucketOf(T value) {
        int hash = value.hashCode();
        return (hash ^ (hash >>> 16)) & (buckets.length() - 1);
    }
}
