package io.rollcall.server.tenant.namespace.record;

import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Caches which namespaces were deleted, for the duration of one pruning pass. Not thread-safe. */
public final class DeletedNamespaces {
    private final Namespaces namespaces;
    private final Map<Ref, Boolean> known = new HashMap<>();

    public DeletedNamespaces(Namespaces namespaces) {
        this.namespaces = namespaces;
    }

    public boolean contains(Ref namespace) throws IOException {
        if (!known.containsKey(namespace)) {
            // If the namespace is missing from the cache, also read the store before treating it as deleted.
            // Another gateway may just have created it.
            known.put(
                    namespace,
                    !is(namespace, namespaces.find(namespace.name()))
                            && !is(namespace, namespaces.findLatest(namespace.name())));
        }
        return Boolean.TRUE.equals(known.get(namespace));
    }

    private static boolean is(Ref namespace, Optional<NamespaceRecord> found) {
        return found.map(NamespaceRecord::id).equals(Optional.of(namespace.id()));
    }
}
