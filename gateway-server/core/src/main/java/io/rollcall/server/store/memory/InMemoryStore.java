package io.rollcall.server.store.memory;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.RegistryIds;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;

/** Keeps the registry in memory only. Every start creates a new registry with a new id. */
public final class InMemoryStore implements RegistryStore {
    private final String registryId;
    private final long branch;

    public InMemoryStore(SecureRandom random) {
        registryId = RegistryIds.newId(random);
        branch = RegistryIds.newBranch(random);
    }

    @Override
    public String registryId() {
        return registryId;
    }

    @Override
    public long branch(int slot) {
        return branch;
    }

    @Override
    public Map<NamespaceName, StoredNamespace> load() {
        return Map.of();
    }

    @Override
    public void commit(List<NamespaceChanges> batch) {
        // There is nothing to write. The registry keeps its own state in memory, and reads from its store only at
        // startup.
    }

    @Override
    public void forget(NamespaceName namespace) {
        // Nothing is stored.
    }

    @Override
    public void probe() {
        // Memory is always writable.
    }

    @Override
    public void close() {
        // No resources to release.
    }
}
