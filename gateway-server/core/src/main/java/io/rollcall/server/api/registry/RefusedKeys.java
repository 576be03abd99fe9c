package io.rollcall.server.api.registry;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Restored.RefusedNode;
import java.time.Duration;
import java.util.List;

/**
 * Selects the refused keys of one namespace that may show a rollback (B7). Each key counts only once, so that an
 * operator's reset ends the wait although the node keeps retrying. Thread-safe.
 */
final class RefusedKeys {
    /** A key that has just enrolled at another gateway can be unknown for a moment. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final int MAX_KEYS = 1_024;

    /** @param firstSeen a monotonic time in nanoseconds */
    private record Sighting(long firstSeen, boolean hasCounted) {}

    private final Cache<RefusedNode, Sighting> sightings =
            CacheBuilder.newBuilder().maximumSize(MAX_KEYS).build();

    static RefusedKeys of(NamespaceRegistry namespace) {
        return namespace.runtime().get(RefusedKeys.class, RefusedKeys::new);
    }

    /** Returns the nodes that have been refused for some seconds, and have not counted yet. */
    List<RefusedNode> selectDue(List<RefusedNode> refused, long now) {
        return refused.stream()
                .filter(node -> {
                    Sighting sighting = sightings.asMap().computeIfAbsent(node, _ -> new Sighting(now, false));
                    return !sighting.hasCounted() && now - sighting.firstSeen() >= GRACE.toNanos();
                })
                .toList();
    }

    void markCounted(List<RefusedNode> refused) {
        refused.forEach(node -> sightings.put(node, new Sighting(0, true)));
    }
}
