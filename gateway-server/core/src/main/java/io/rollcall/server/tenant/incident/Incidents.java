package io.rollcall.server.tenant.incident;

import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Stores each namespace's {@link IncidentLog} in one record, which all gateways share. Thread-safe. */
public final class Incidents {
    /**
     * The number of bytes of a namespace's memory budget that an incident log must leave free when it grows. This keeps
     * room for new join tokens and blocklist entries, which matter more than old incidents.
     */
    private static final long HEADROOM_BYTES = 8 * NamespaceBudget.RECORD_BYTES;

    private final StoredRecords<IncidentLog> records;
    private final Namespaces namespaces;
    private final GatewayBudget budget;
    private volatile Consumer<NamespaceName> onChange = namespace -> {};

    /** @throws IOException if the store cannot be read */
    public Incidents(RecordStore store, Namespaces namespaces, GatewayBudget budget) throws IOException {
        this.records = new StoredRecords<>(
                store, RecordStore.Kind.INCIDENTS, IncidentLog.class, (log, before, after) -> NamespaceName.parse(
                                log.namespace().name())
                        .ifPresent(onChange));
        this.namespaces = namespaces;
        this.budget = budget;
        records.meter((log, count) -> budget.of(log.namespace().name()).addRecords(log.estimatedBytes() * count));
    }

    /** @param listener receives each namespace whose record this gateway or another has written; must not block */
    void onChange(Consumer<NamespaceName> listener) {
        onChange = listener;
    }

    /** Returns the stored log, which may have no incidents, or empty if the namespace does not exist. Never blocks. */
    public Optional<IncidentLog> of(NamespaceName name) {
        // The cached log may belong to a deleted namespace of the same name, so compare the namespace IDs. Namespaces
        // and incident logs arrive on separate etcd watches, and the new namespace can arrive before the old log's
        // removal.
        return namespaces
                .find(name.value())
                .map(namespace -> new Ref(namespace.name(), namespace.id()))
                .map(ref -> records.get(ref.name())
                        .filter(log -> log.namespace().equals(ref))
                        .orElseGet(() -> IncidentLog.empty(ref)));
    }

    /**
     * Replaces a namespace's incident log. If the new log does not fit into the namespace's memory budget, its oldest
     * incidents are dropped, but never the newest one. Blocks while it writes to the store.
     *
     * @return the log that was stored
     * @throws WriteConflictException if the stored log is not {@code expected}, if the namespace has been deleted, or
     *     if the namespace's own record changes during the write
     */
    IncidentLog replace(IncidentLog expected, IncidentLog next) throws IOException {
        String name = next.namespace().name();
        IncidentLog stored = records.get(name).orElse(null);
        if (stored != null && stored.namespace().equals(next.namespace()) && !stored.equals(expected)) {
            throw new WriteConflictException();
        }
        long charged = stored == null ? 0 : stored.estimatedBytes();
        IncidentLog fitting = next;
        while (fitting.incidents().size() > 1 && !hasRoom(name, fitting.estimatedBytes() - charged)) {
            fitting = fitting.withoutOldest();
        }
        records.replace(name, stored, fitting, List.of(namespaces.condition(next.namespace())));
        return fitting;
    }

    private boolean hasRoom(String namespace, long growth) {
        return growth <= 0 || budget.of(namespace).hasRoomForRecords(growth + HEADROOM_BYTES);
    }

    /** Deletes a namespace's record, if it has one, provided that all of the {@code conditions} hold. */
    public void remove(String namespace, List<Change> conditions) throws IOException {
        records.remove(namespace, conditions);
    }
}
