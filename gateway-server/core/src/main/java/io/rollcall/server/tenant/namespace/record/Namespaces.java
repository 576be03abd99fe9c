package io.rollcall.server.tenant.namespace.record;

import static com.google.common.base.Preconditions.checkState;
import static io.rollcall.server.tenant.namespace.record.StoredTrust.CHUNK_BYTES;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord.Source;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link NamespaceRecord} of each namespace. A large trust file, such as a CRL, does not fit into that
 * record, so it is split into pieces, called chunks, that are stored separately (see {@link StoredTrust}). Thread-safe.
 *
 * <p>A namespace's record must never refer to a missing chunk. The chunks are therefore written first, and the record
 * is written only if they all exist. An unused chunk is deleted only if the namespace's record has not changed since
 * the chunk was found to be unused.
 */
public final class Namespaces {
    private static final Logger log = LoggerFactory.getLogger(Namespaces.class);
    public static final int MAX_NAMESPACES = 1_000;

    /**
     * The pieces (chunks) of a large trust file are written before the namespace record that refers to them. A chunk
     * that no record refers to is therefore kept for this long, in case its record is still about to be written.
     */
    private static final Duration UPLOAD_TIME = Duration.ofMinutes(1);

    private final RecordStore store;
    private final StoredRecords<NamespaceRecord> records;
    private final StoredRecords<Chunk> chunks;

    private final GatewayBudget budget;
    private final Clock clock;

    /**
     * The names of the throwaway namespaces. This is a multiset because an update adds the new record before it removes
     * the old one, so a name briefly occurs twice.
     */
    private final Multiset<String> throwaways = ConcurrentHashMultiset.create();

    private volatile Runnable onChange = () -> {};

    public record Chunk(String namespace, String content, Instant storedAt) {}

    public Namespaces(
            RecordStore store, StoredRecords.Listener<NamespaceRecord> listener, GatewayBudget budget, Clock clock)
            throws IOException {
        this.records = new StoredRecords<>(store, Kind.NAMESPACE, NamespaceRecord.class, (record, before, after) -> {
            listener.changed(record, before, after);
            onChange.run();
        });
        this.chunks = new StoredRecords<>(store, Kind.TRUST_CHUNK, Chunk.class);

        this.store = store;
        this.budget = budget;
        this.clock = clock;
        // The pieces (chunks) of large trust files count against the memory budget on their own, and not as part of the
        // namespace's record. They are stored before that record, and can remain after it has been replaced.
        chunks.meter((chunk, count) -> budget.of(chunk.namespace()).addRecords(CHUNK_BYTES * count));
        records.meter((record, count) -> {
            updateTenant(record.name(), record.team());
            budget.updateTenant(record.name());
            if (record.isThrowaway()) {
                throwaways.setCount(record.name(), throwaways.count(record.name()) + count);
            }
            long bytes = record.estimatedBytes() - CHUNK_BYTES * record.chunks().size();
            budget.of(record.name()).addRecords(bytes * count);
        });
    }

    /**
     * Updates which tenant is charged for a namespace's use of shared resources. If the namespace exists, its record
     * determines the tenant. If it has been deleted, {@code lastTeam} does.
     *
     * @param lastTeam the ID of the team that owned the namespace before its deletion, or null if it had no team
     */
    public void updateTenant(String name, @Nullable String lastTeam) {
        Tenants tenants = budget.tenants();
        synchronized (tenants) {
            // A new namespace may take the name of a deleted one. The lock keeps a concurrent call for the deleted
            // namespace from overwriting the new namespace's tenant.
            find(name)
                    .ifPresentOrElse(
                            record -> tenants.put(name, record.team()), () -> tenants.putDeleted(name, lastTeam));
        }
    }

    /** Sets a task to run after any record has changed. It must not block. */
    public void onChange(Runnable task) {
        onChange = task;
    }

    /** Returns the change that gives a namespace to a team. Call {@link #findLatest} once it has been committed. */
    public Change adoption(NamespaceRecord record, String teamId) throws WriteConflictException {
        return records.change(record.name(), record, record.withTeam(teamId));
    }

    public Optional<NamespaceRecord> find(String name) {
        return records.get(name);
    }

    /** Like {@link #find}, but reads the store, so it includes a change that another gateway has just made. */
    public Optional<NamespaceRecord> findLatest(String name) throws IOException {
        return records.refresh(name);
    }

    /** Returns all records, in no particular order. */
    public Collection<NamespaceRecord> all() {
        return records.all();
    }

    /** Returns the throwaway namespaces, without scanning the others. */
    public List<NamespaceRecord> throwaways() {
        return throwaways.elementSet().stream()
                .flatMap(name -> find(name).stream())
                .filter(NamespaceRecord::isThrowaway)
                .toList();
    }

    /**
     * Returns a condition to add to the write of another record. It makes that write fail if the namespace has been
     * deleted, or if the namespace's record changes before the write is committed.
     */
    public Change condition(ManagedNamespace.Ref namespace) {
        return records.condition(namespace.name(), record -> record.id().equals(namespace.id()));
    }

    /**
     * Checks that the gateway has room for another namespace. Gateways that create namespaces concurrently can exceed
     * the limit slightly.
     */
    public void requireRoom() throws ChangeRefusedException {
        Optional<String> shortage = budget.findShortage(1);
        if (shortage.isPresent()) {
            throw new ChangeRefusedException(shortage.get());
        }
        if (records.matching(record -> record.source() == Source.API).size() >= MAX_NAMESPACES) {
            throw new ChangeRefusedException("there are already " + MAX_NAMESPACES + " namespaces, which is the limit");
        }
    }

    /**
     * Reserves the additional memory that {@code next} needs compared with {@code previous}, in the namespace's memory
     * budget. Returns a task that releases the reservation.
     *
     * @throws ChangeRefusedException if the budget has no room. This never happens if {@code next} is no larger than
     *     {@code previous}
     */
    public Runnable reserve(@Nullable NamespaceRecord previous, NamespaceRecord next) throws ChangeRefusedException {
        long growth = Math.max(0, next.growthSince(previous));
        NamespaceBudget payer = budget.of(next.name());
        if (!payer.tryAddRecords(growth)) {
            throw new ChangeRefusedException(NamespaceBudget.NO_ROOM);
        }
        return () -> payer.addRecords(-growth);
    }

    /**
     * Like {@link #put}, but first {@linkplain #reserve reserves} the memory. A new namespace must be stored through
     * the teams, which decide who owns it.
     *
     * @param withRecord changes to add only to the transaction that writes the namespace's record
     */
    public void putIfRoom(
            @Nullable NamespaceRecord previous,
            NamespaceRecord next,
            Map<String, String> contents,
            List<Change> others,
            List<Change> withRecord)
            throws IOException, ChangeRefusedException {
        Runnable release = reserve(previous, next);
        try {
            put(previous, next, contents, others, withRecord);
        } finally {
            release.run();
        }
    }

    /**
     * Replaces a record; see {@link StoredRecords#replace}. A new record gets its first revision from the
     * {@link RevisionFloor}.
     *
     * @param contents the pieces of large trust files that {@link StoredTrust#of} has produced, by key; empty if the
     *     trust files are unchanged
     */
    public void put(
            @Nullable NamespaceRecord previous, NamespaceRecord next, Map<String, String> contents, List<Change> others)
            throws IOException {
        put(previous, next, contents, others, List.of());
    }

    /**
     * Writes the pieces (chunks) of any large trust files, each in its own transaction, and then the namespace's
     * record.
     *
     * @param others changes to add to every one of these transactions
     * @param withRecord changes to add only to the last transaction, which writes the namespace's record
     */
    private void put(
            @Nullable NamespaceRecord previous,
            NamespaceRecord next,
            Map<String, String> contents,
            List<Change> others,
            List<Change> withRecord)
            throws IOException {
        checkState(previous == null || Objects.equals(previous.team(), next.team()), "a namespace keeps its team");
        List<Change> conditions = new ArrayList<>(others);
        conditions.addAll(withRecord);
        for (Map.Entry<String, String> content : contents.entrySet()) {
            String key = content.getKey();
            if (chunks.refresh(key).isEmpty()) {
                Chunk added = new Chunk(next.name(), content.getValue(), clock.instant());
                write(next.source(), chunks, key, null, added, others);
            }
            // Write the chunk again, unchanged, in the same transaction as the namespace's record. The transaction then
            // fails if the chunk has been deleted in the meantime. This write also stores a chunk that exists only in
            // the cache, because the store was unwritable during an import from the configuration file.
            Chunk chunk = chunks.get(key).orElseThrow(WriteConflictException::new);
            conditions.add(chunks.change(key, chunk, chunk));
        }
        if (previous == null) {
            RevisionFloor floor = RevisionFloor.read(store);
            conditions.add(floor.unchanged());
            write(next.source(), records, next.name(), null, next.startingAt(floor.revision()), conditions);
        } else {
            write(next.source(), records, next.name(), previous, next, conditions);
        }
        try {
            // Delete the chunks of the replaced trust files now, instead of in the next periodic cleanup. Replacing a
            // CRL with one of the same size always passes the memory check, so frequent uploads could otherwise
            // accumulate old chunks beyond the namespace's budget.
            deleteIfUnused(previous == null ? Set.of() : previous.chunks());
        } catch (IOException e) {
            log.debug("Cannot delete the unused chunks of {}; will retry: {}", next.name(), e.getMessage());
        }
    }

    /**
     * Writes a namespace's record, or one piece of a large trust file.
     *
     * <p>A change from the configuration file takes effect in memory even if the store is unwritable, because a new CRL
     * must apply even when the disk is full. {@link #maintain} stores the change later. If the gateway restarts first,
     * it imports the file again.
     */
    private static <T> void write(
            Source source, StoredRecords<T> target, String key, @Nullable T previous, T next, List<Change> conditions)
            throws IOException {
        if (source == Source.API) {
            target.replace(key, previous, next, conditions);
        } else if (!target.replaceBestEffort(key, previous, next, conditions)) {
            throw new WriteConflictException();
        }
    }

    /**
     * Deletes a namespace's record in one transaction with the other changes. For a managed namespace, this also
     * destroys the private keys of its CAs, which are part of the record.
     *
     * @param expected the record, or null to require that there is none
     */
    public void remove(String name, @Nullable NamespaceRecord expected, List<Change> others) throws IOException {
        records.replace(name, expected, null, others);
    }

    /**
     * Reconstructs a namespace's trust files, such as its CA bundle and CRL. A large file is stored in pieces:
     * {@code stored} holds the first piece, and the keys of the remaining ones, called chunks. The chunks come from
     * this gateway's cache, or from the store if they have not been cached yet.
     *
     * @throws WriteConflictException if a chunk no longer exists, which means that the namespace's trust files have
     *     been replaced since {@code stored} was read
     */
    public ExternalTrust load(NamespaceName name, StoredTrust stored) throws IOException {
        return stored.load(name, key -> {
            if (chunks.get(key).isEmpty()) {
                chunks.refresh(key);
            }
            return chunks.get(key).orElseThrow(WriteConflictException::new).content();
        });
    }

    /**
     * Stores the changes from the configuration file that could not be written earlier. Also deletes the pieces of
     * trust files that no namespace refers to anymore.
     */
    public void maintain() throws IOException {
        chunks.flush();
        records.flush();
        Instant limit = clock.instant().minus(UPLOAD_TIME);
        deleteIfUnused(
                chunks.matching(chunk -> chunk.storedAt().isBefore(limit)).keySet());
    }

    private void deleteIfUnused(Set<String> keys) throws IOException {
        for (String key : keys) {
            Chunk chunk = chunks.get(key).orElse(null);
            NamespaceRecord owner =
                    chunk == null ? null : find(chunk.namespace()).orElse(null);
            if (chunk != null && (owner == null || !owner.chunks().contains(key))) {
                chunks.replace(key, chunk, null, List.of(records.change(chunk.namespace(), owner, owner)));
            }
        }
    }
}
