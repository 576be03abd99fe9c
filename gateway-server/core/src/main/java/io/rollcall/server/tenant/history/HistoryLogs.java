package io.rollcall.server.tenant.history;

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
import java.util.function.Function;

/** Stores one kind of {@link HistoryLog} for each namespace, in a record that all gateways share. Thread-safe. */
public final class HistoryLogs<T extends HistoryLog<T>> {
    /**
     * The number of bytes of a namespace's memory budget that a log must leave free when it grows. This keeps room for
     * new join tokens and blocklist entries, which matter more than the past.
     */
    private static final long HEADROOM_BYTES = 8 * NamespaceBudget.RECORD_BYTES;

    private final StoredRecords<T> records;
    private final Function<Ref, T> empty;
    private final Namespaces namespaces;
    private final GatewayBudget budget;
    private volatile Consumer<NamespaceName> onChange = _ -> {};

    /**
     * @param empty creates the log of a namespace that has none
     * @throws IOException if the store cannot be read
     */
    public HistoryLogs(
            RecordStore store,
            RecordStore.Kind kind,
            Class<T> type,
            Function<Ref, T> empty,
            Namespaces namespaces,
            GatewayBudget budget)
            throws IOException {
        this.records = new StoredRecords<>(
                store,
                kind,
                type,
                (log, _, _) -> NamespaceName.parse(log.namespace().name()).ifPresent(onChange));
        this.empty = empty;
        this.namespaces = namespaces;
        this.budget = budget;
        records.meter((log, count) -> budget.of(log.namespace().name()).addRecords(log.estimatedBytes() * count));
    }

    /** @param listener receives each namespace whose record this gateway or another has written; must not block */
    public void onChange(Consumer<NamespaceName> listener) {
        onChange = listener;
    }

    /** Returns the stored log, which may have no entries, or empty if the namespace does not exist. Never blocks. */
    public Optional<T> of(NamespaceName name) {
        // The cached log may belong to a deleted namespace of the same name, so compare the namespace IDs. Namespaces
        // and logs arrive on separate etcd watches, and the new namespace can arrive before the old log's
        // removal.
        return namespaces
                .find(name.value())
                .map(namespace -> new Ref(namespace.name(), namespace.id()))
                .map(ref -> records.get(ref.name())
                        .filter(log -> log.namespace().equals(ref))
                        .orElseGet(() -> empty.apply(ref)));
    }

    /**
     * Replaces a namespace's log. If the new log does not fit into the namespace's memory budget, its oldest
     * entries are dropped, but never the newest one. Blocks while it writes to the store.
     *
     * @return the log that was stored
     * @throws WriteConflictException if the stored log is not {@code expected}, if the namespace has been deleted, or
     *     if the namespace's own record changes during the write
     */
    public T replace(T expected, T next) throws IOException {
        String name = next.namespace().name();
        T stored = records.get(name).orElse(null);
        if (stored != null && stored.namespace().equals(next.namespace()) && !stored.equals(expected)) {
            throw new WriteConflictException();
        }
        long charged = stored == null ? 0 : stored.estimatedBytes();
        T fitting = next;
        while (fitting.size() > 1 && !hasRoom(name, fitting.estimatedBytes() - charged)) {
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
