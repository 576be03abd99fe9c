package io.rollcall.server.store.memory;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.LogEntry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.RegistryStore;
import io.rollcall.server.store.RegistryIds;
import io.rollcall.server.store.RetainedEntries;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Keeps the registry in memory only. Every start creates a new registry with a new id. */
public final class InMemoryStore implements RegistryStore {
    private final String registryId;
    private final long branch;
    private final Map<NamespaceName, NamespaceData> namespaces = new HashMap<>();

    public InMemoryStore(SecureRandom random) {
        registryId = RegistryIds.newId(random);
        branch = RegistryIds.newBranch(random);
    }

    /**
     * The data of one namespace. It references the same state and log entry objects as the registry, so it uses little
     * extra memory.
     */
    private static final class NamespaceData {
        private final Deque<LogEntry> history = new ArrayDeque<>();
        private RetainedEntries retained = new RetainedEntries();
        private @Nullable NamespaceState state;

        void add(NamespaceChanges changes) {
            state = changes.after();
            if (changes.isErasure()) {
                history.clear();
                retained = new RetainedEntries();
                return;
            }
            history.addAll(changes.entries());
            long from = retained.add(changes.entries(), LogEntry::estimatedBytes);
            while (!history.isEmpty() && history.getFirst().revision() < from) {
                history.removeFirst();
            }
        }

        StoredNamespace stored() {
            return new StoredNamespace(Objects.requireNonNull(state), List.copyOf(history));
        }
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
        return namespaces.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue()
                .stored()));
    }

    @Override
    public void commit(List<NamespaceChanges> batch) {
        batch.forEach(changes -> namespaces
                .computeIfAbsent(changes.namespace(), name -> new NamespaceData())
                .add(changes));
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
