package io.rollcall.server.tenant.incident;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.namespace.record.ManagedNamespace.Ref;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores the latest {@link Mute} of each namespace. A mute expires without a write to the store, so it ends on time
 * even while the store is unwritable. The record of an expired mute stays until the next mute replaces it or the
 * namespace is deleted. Thread-safe.
 */
public final class Mutes {
    private final StoredRecords<Mute> records;
    private final Namespaces namespaces;
    private final Clock clock;

    /**
     * @param onChange receives the namespace whose mute this gateway or another has written; must not block
     * @throws IOException if the store cannot be read
     */
    public Mutes(RecordStore store, Namespaces namespaces, Consumer<NamespaceName> onChange, Clock clock)
            throws IOException {
        this.records = new StoredRecords<>(
                store,
                RecordStore.Kind.MUTE,
                Mute.class,
                (mute, _, _) -> NamespaceName.parse(mute.namespace().name()).ifPresent(onChange));
        this.namespaces = namespaces;
        this.clock = clock;
    }

    /** Returns the mute that is in effect now. Reads only memory, and never blocks. */
    public Optional<Mute> active(NamespaceName name) {
        // The cached mute may belong to a deleted namespace of the same name, so compare the namespace IDs. Namespaces
        // and mutes arrive on separate etcd watches, and the new namespace can arrive before the old mute's removal.
        return records.get(name.value())
                .filter(mute -> clock.instant().isBefore(mute.until()))
                .filter(mute -> namespaces
                        .find(name.value())
                        .filter(namespace ->
                                namespace.id().equals(mute.namespace().id()))
                        .isPresent());
    }

    /** Reads only memory, and never blocks. */
    public boolean isThrowaway(NamespaceName name) {
        return namespaces
                .find(name.value())
                .filter(NamespaceRecord::isThrowaway)
                .isPresent();
    }

    /**
     * Returns whether the cluster needs no attention even if it is degraded or down. The console, the alert rules and
     * {@code rollcall status --check} all use this result. Planned work or a canceled job explains missing nodes and a
     * missing leader, but never two leaders. A throwaway cluster that is down with members on disks is never deleted, so
     * it needs attention too. Reads only memory, and never blocks.
     */
    public boolean hidesFaults(NamespaceName name, ClusterHealth cluster) {
        boolean isDisposable = isThrowaway(name)
                && (cluster.health() != Health.DOWN
                        || cluster.membersWithDisks().isEmpty());
        return (active(name).isPresent() || isDisposable) && !cluster.hasTwoLeaders();
    }

    /**
     * Mutes a cluster from now on, and replaces any earlier mute. Blocks while it writes to the store.
     *
     * @throws IllegalArgumentException if the duration is not {@linkplain Mute#requireValid valid}
     * @throws WriteConflictException if the namespace has been deleted, or another request changed it or its mute first
     */
    public Mute start(Administrator by, NamespaceRecord namespace, Duration duration, String reason)
            throws IOException {
        String user = by.displayName() == null ? by.name() : by.displayName() + " (" + by.name() + ")";
        Mute mute = new Mute(ref(namespace), user, reason, clock.instant().plus(Mute.requireValid(duration)));
        Mute previous = records.refresh(namespace.name()).orElse(null);
        records.replace(namespace.name(), previous, mute, conditions(by, namespace));
        return mute;
    }

    /**
     * Ends a cluster's mute, if it has one. Blocks while it writes to the store.
     *
     * @throws WriteConflictException in the same cases as {@link #start}
     */
    public void end(Administrator by, NamespaceRecord namespace) throws IOException {
        remove(namespace.name(), conditions(by, namespace));
    }

    /** Deletes a namespace's record, if it has one, provided that all of the {@code conditions} hold. */
    public void remove(String namespace, List<Change> conditions) throws IOException {
        records.remove(namespace, conditions);
    }

    /**
     * Returns the conditions to add to a write of a mute. One of them is that the namespace still exists. If the
     * namespace has been deleted, the write would otherwise leave an orphaned record behind, or would affect a new
     * namespace of the same name.
     */
    private List<Change> conditions(Administrator by, NamespaceRecord namespace) {
        return by.and(List.of(namespaces.condition(ref(namespace))));
    }

    private static Ref ref(NamespaceRecord namespace) {
        return new Ref(namespace.name(), namespace.id());
    }
}
