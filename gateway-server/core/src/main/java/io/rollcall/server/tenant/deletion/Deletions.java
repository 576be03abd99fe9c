package io.rollcall.server.tenant.deletion;

import io.rollcall.server.access.limits.DeletedNameBudget;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.deletion.NamespaceDeletion.Completion;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Stores a record of each namespace deletion, and applies those records at this gateway. When a record arrives, the
 * gateway stops serving the namespace. The namespace's owner then erases the data, and marks the record as complete. A
 * gateway can serve the name again once the record is complete, and its own copy of the registry no longer has the old
 * data. Thread-safe.
 */
final class Deletions {
    private final DamagedRecords store;
    private final Registry registry;
    private final Audit audit;
    private final Alarms alarms;
    private final Consumer<NamespaceName> onChange;
    private final DeletedNameBudget budget;
    private final StoredRecords<NamespaceDeletion> records;

    /**
     * The deletions that have begun but not yet ended at this gateway. A deletion ends when the gateway may serve the
     * namespace's name again, and its future is completed then. Updates are guarded by {@code this}.
     */
    private final Map<NamespaceName, CompletableFuture<Boolean>> pending = new ConcurrentHashMap<>();

    /** The stored deletions that have ended at this gateway. Updates are guarded by {@code this}. */
    private final Map<NamespaceName, NamespaceDeletion> ended = new ConcurrentHashMap<>();

    private CompletableFuture<?> begun = new CompletableFuture<>();

    /** @throws IOException if the store is unreadable or corrupt */
    Deletions(BasePart base, DamagedRecords store, Registry registry, Audit audit, GatewayBudget budget)
            throws IOException {
        this.store = store;
        this.registry = registry;
        this.audit = audit;
        this.alarms = base.alarms();
        this.onChange = base::changed;
        this.budget = new DeletedNameBudget(budget);
        records = new StoredRecords<>(
                store, RecordStore.Kind.NAMESPACE_DELETION, NamespaceDeletion.class, (deletion, _, after) -> {
                    if (after == null) {
                        ended.remove(new NamespaceName(deletion.namespace()));
                    } else {
                        apply(deletion);
                    }
                });
        records.meter((deletion, count) -> this.budget.add(deletion.team(), count));
        records.all().forEach(this::applyAtStartup);
    }

    private synchronized void applyAtStartup(NamespaceDeletion deletion) {
        NamespaceName name = new NamespaceName(deletion.namespace());
        Completion completion = deletion.completion();
        if (completion != null && hasReached(name, completion)) {
            ended.putIfAbsent(name, deletion);
        } else {
            apply(deletion);
        }
    }

    /**
     * Stops serving the namespace that a deletion record names. Does nothing if this gateway has already handled that
     * deletion.
     *
     * <p>The namespace's owner marks the record as complete after it has erased the data. Even a complete record stops
     * the namespace from being served here, because this gateway may have been disconnected during the whole deletion,
     * and may still hold the old namespace's data.
     */
    private synchronized void apply(NamespaceDeletion deletion) {
        NamespaceName name = new NamespaceName(deletion.namespace());
        if (!deletion.equals(ended.get(name)) && !pending.containsKey(name)) {
            pending.put(name, new CompletableFuture<>());
            registry.beginDeletion(name);
            begun.complete(null);
            audit.flushSummaries();
            onChange.accept(name);
        }
    }

    /**
     * Ends a pending deletion at this gateway, so that the name can be used again. Does nothing until the namespace's
     * owner has marked the deletion as complete, and this gateway's copy of the registry no longer has the namespace's
     * data. A deletion also ends if another gateway has already forgotten it. The registry then refuses to serve the
     * old data to a new namespace (see {@link Registry#startAt}).
     */
    synchronized void tryEnd(NamespaceName name) {
        NamespaceDeletion deletion = find(name).orElse(null);
        Completion completion = deletion == null ? null : deletion.completion();
        CompletableFuture<Boolean> end = pending.get(name);
        if (end != null && (deletion == null || (completion != null && hasReached(name, completion)))) {
            discardLocalState(name);
            if (deletion != null) {
                ended.put(name, deletion);
            }
            store.forget(name);
            registry.endDeletion(name);
            pending.remove(name);
            onChange.accept(name);
            end.complete(true);
        }
    }

    /** Discards what only this gateway knows about a deleted namespace, so that no later one inherits it (I1). */
    void discardLocalState(NamespaceName name) {
        audit.flushSummaries();
        alarms.forNamespace(Optional.of(name)).forEach(alarm -> alarms.clear(alarm.subject()));
        registry.dropRuntime(name);
    }

    /**
     * Returns whether this gateway's copy of the registry has reached the revision at which the namespace was erased.
     * Also returns true if that cannot be checked, either because the registry's ID has changed in a restore since
     * then, or because the namespace's data is unreadable.
     */
    private boolean hasReached(NamespaceName name, Completion completion) {
        return !completion.registry().equals(registry.id())
                || registry.revision(name) >= completion.revision()
                || !registry.isReadable(name);
    }

    /** See {@link DeletedNameBudget#hasRoom}. */
    boolean hasRoomForName(@Nullable String teamId) {
        return budget.hasRoom(teamId);
    }

    /** Returns the names whose deletion has not ended at this gateway. */
    Set<NamespaceName> pending() {
        return Set.copyOf(pending.keySet());
    }

    /**
     * Returns a future that completes when a deletion is pending. Only the thread of the {@link DeletionService} may
     * call this method.
     */
    synchronized CompletableFuture<?> whenPending() {
        if (pending.isEmpty()) {
            begun = new CompletableFuture<>();
        }
        return begun;
    }

    /**
     * Returns the IDs of the deletions that have begun but not ended at this gateway. The gateway does not serve their
     * namespaces.
     */
    synchronized Set<String> pendingIds() {
        return pending.keySet().stream()
                .flatMap(name -> find(name).stream())
                .map(NamespaceDeletion::id)
                .collect(Collectors.toSet());
    }

    /**
     * Returns a future that completes with true once this gateway has no pending deletion of the namespace. It
     * completes with false if the gateway shuts down first.
     */
    CompletableFuture<Boolean> whenEnded(NamespaceName name) {
        return pending.getOrDefault(name, CompletableFuture.completedFuture(true))
                .copy();
    }

    /** Releases the callers of {@link #whenEnded} at shutdown. */
    void stopWaiting() {
        pending.values().forEach(end -> end.complete(false));
    }

    Collection<NamespaceDeletion> all() {
        return records.all();
    }

    Optional<NamespaceDeletion> find(NamespaceName name) {
        return records.get(name.value());
    }

    /** Reads a record from the store, because the cached record may lag behind another gateway's change. */
    Optional<NamespaceDeletion> refresh(NamespaceName name) throws IOException {
        return records.refresh(name.value());
    }

    /**
     * Returns a change of the deletion record, for the caller to include in the transaction of another write. Call
     * {@link #refresh} after that write.
     */
    Change change(NamespaceName name, @Nullable NamespaceDeletion expected, @Nullable NamespaceDeletion next)
            throws WriteConflictException {
        return records.change(name.value(), expected, next);
    }

    void replace(@Nullable NamespaceDeletion expected, NamespaceDeletion next, List<Change> conditions)
            throws IOException {
        records.replace(next.namespace(), expected, next, conditions);
    }

    /** Removes a deletion's record, provided that it is unchanged. */
    void remove(NamespaceDeletion expected) throws IOException {
        records.replace(expected.namespace(), expected, null, List.of());
    }
}
