package io.rollcall.server.tenant.deletion;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.BasePart;
import io.rollcall.server.base.alarm.Alarms;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.RestoreRecord;
import io.rollcall.server.store.audit.Audit;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.state.NamespaceDeletion;
import io.rollcall.server.tenant.state.NamespaceDeletion.Completion;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the deletion records, and applies them at this gateway. A name is not served from the moment at which its
 * record arrives until the record is complete and the erasure has reached this gateway's registry. Thread-safe.
 */
final class Deletions {
    private final DamagedRecords store;
    private final Registry registry;
    private final Audit audit;
    private final Alarms alarms;
    private final Consumer<NamespaceName> onChange;
    private final Clock clock;
    private final StoredRecords<NamespaceDeletion> records;

    /** The deletions that this gateway has not yet completed. Updates are guarded by {@code this}. */
    private final Map<NamespaceName, CompletableFuture<Boolean>> pending = new ConcurrentHashMap<>();

    /** The deletions that have ended at this gateway. Updates are guarded by {@code this}. */
    private final Map<NamespaceName, Ended> ended = new ConcurrentHashMap<>();

    /**
     * The time of the last restore, if any. With etcd, each gateway keeps its audit log across a restore, and any name
     * may have belonged to another tenant between the backup and the restore. The events before this time are therefore
     * hidden, like those of a deleted namespace (I1).
     */
    private final Optional<Instant> restoredAt;

    private CompletableFuture<?> begun = new CompletableFuture<>();

    /** @param at the time until which this gateway may have logged events of the deleted namespace */
    private record Ended(NamespaceDeletion deletion, Instant at) {}

    /** @throws IOException if the store is unreadable or corrupt */
    Deletions(BasePart base, DamagedRecords store, Registry registry, Audit audit) throws IOException {
        this.store = store;
        this.registry = registry;
        this.audit = audit;
        this.alarms = base.alarms();
        this.onChange = base::changed;
        this.clock = base.clock();
        restoredAt = RestoreRecord.find(store).map(RestoreRecord::time);
        records = new StoredRecords<>(
                store,
                RecordStore.Kind.NAMESPACE_DELETION,
                NamespaceDeletion.class,
                (deletion, before, after) -> apply(deletion));
        records.all().forEach(this::applyAtStartup);
    }

    private synchronized void applyAtStartup(NamespaceDeletion deletion) {
        NamespaceName name = new NamespaceName(deletion.namespace());
        Completion completion = deletion.completion();
        if (completion != null && hasReached(name, completion)) {
            ended.putIfAbsent(name, new Ended(deletion, completion.at()));
        } else {
            apply(deletion);
        }
    }

    /**
     * Stops serving the name, unless this gateway has already handled the deletion. This also applies to a deletion
     * that is already complete, because this gateway may have missed it while it was disconnected.
     */
    private synchronized void apply(NamespaceDeletion deletion) {
        NamespaceName name = new NamespaceName(deletion.namespace());
        Ended last = ended.get(name);
        if ((last == null || !last.deletion().equals(deletion)) && !pending.containsKey(name)) {
            pending.put(name, new CompletableFuture<>());
            registry.beginDeletion(name);
            begun.complete(null);
            audit.flushSummaries();
            onChange.accept(name);
        }
    }

    /** Ends a pending deletion at this gateway, if its record is complete and the erasure has arrived. */
    synchronized void tryEnd(NamespaceName name) {
        NamespaceDeletion deletion = find(name).orElse(null);
        Completion completion = deletion == null ? null : deletion.completion();
        CompletableFuture<Boolean> end = pending.get(name);
        if (end != null && deletion != null && completion != null && hasReached(name, completion)) {
            audit.flushSummaries();
            alarms.forNamespace(Optional.of(name)).forEach(alarm -> alarms.clear(alarm.subject()));
            ended.put(name, new Ended(deletion, Comparators.max(completion.at(), clock.instant())));
            store.forget(name);
            registry.endDeletion(name);
            pending.remove(name);
            onChange.accept(name);
            end.complete(true);
        }
    }

    /**
     * Returns whether the erasure has reached this gateway's registry. Also returns true if the revisions cannot be
     * compared, because the erasure happened in another registry, or the namespace is damaged.
     */
    private boolean hasReached(NamespaceName name, Completion completion) {
        return !completion.registry().equals(registry.id())
                || registry.revision(name) >= completion.revision()
                || !registry.isReadable(name);
    }

    /** See {@link DeletionService#deletedUntil}. */
    Optional<Instant> deletedUntil(NamespaceName name) {
        if (pending.containsKey(name)) {
            return Optional.of(clock.instant());
        }
        return Stream.concat(Stream.ofNullable(ended.get(name)).map(Ended::at), restoredAt.stream())
                .max(Instant::compareTo);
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

    /** Returns the IDs of the pending deletions. This gateway serves none of their names until they are complete. */
    synchronized Set<String> pendingIds() {
        return pending.keySet().stream()
                .flatMap(name -> find(name).stream())
                .map(NamespaceDeletion::id)
                .collect(Collectors.toSet());
    }

    /** Returns a future that yields true once no deletion of the name is pending here, or false at shutdown. */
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

    /** Returns the change for another write's transaction. Call {@link #refresh} after that write. */
    Change change(NamespaceName name, @Nullable NamespaceDeletion expected, @Nullable NamespaceDeletion next)
            throws WriteConflictException {
        return records.change(name.value(), expected, next);
    }

    void replace(@Nullable NamespaceDeletion expected, NamespaceDeletion next, List<Change> conditions)
            throws IOException {
        records.replace(next.namespace(), expected, next, conditions);
    }
}
