package io.rollcall.server.tenant.state;

import static com.google.common.base.Preconditions.checkState;
import static io.rollcall.server.tenant.state.StoredTrust.CHUNK_BYTES;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.access.limits.NamespaceBudget;
import io.rollcall.server.base.config.ExternalTrust;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.Tenants;
import io.rollcall.server.base.system.InputFile;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.state.NamespaceRecord.Source;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the record of each namespace. Large trust files, such as CRLs, do not fit into a record, and are stored in
 * separate chunks (see {@link StoredTrust}). Thread-safe.
 *
 * <p>The chunks are written first, and have no effect until a record names them. A record is written only if its chunks
 * exist, and a chunk is removed only if the record is unchanged. No record can therefore name a missing chunk.
 */
public final class Namespaces {
    private static final Logger log = LoggerFactory.getLogger(Namespaces.class);
    static final int MAX_NAMESPACES = 1_000;

    /** An unused chunk is kept for this long after it was written, because its record may be about to follow. */
    private static final Duration UPLOAD_TIME = Duration.ofMinutes(1);

    private final StoredRecords<NamespaceRecord> records;
    private final StoredRecords<Chunk> chunks;
    private final Teams teams;
    private final GatewayBudget budget;
    private final Clock clock;

    /** The names of the throwaway namespaces. A name counts twice while its record is being replaced. */
    private final Multiset<String> throwaways = ConcurrentHashMultiset.create();

    public record Chunk(String namespace, String content, Instant storedAt) {}

    public Namespaces(
            RecordStore store, StoredRecords.Listener<NamespaceRecord> listener, GatewayBudget budget, Clock clock)
            throws IOException {
        this.records = new StoredRecords<>(store, Kind.NAMESPACE, NamespaceRecord.class, listener);
        this.chunks = new StoredRecords<>(store, Kind.TRUST_CHUNK, Chunk.class);
        this.teams = new Teams(store, records, budget);
        this.budget = budget;
        this.clock = clock;
        // Chunks are charged to the memory budget separately, because they exist before and after their record.
        chunks.meter((chunk, count) -> budget.of(chunk.namespace()).addRecords(CHUNK_BYTES * count));
        records.meter((record, count) -> {
            updateTenant(record.name(), record.team());
            if (record.isThrowaway()) {
                throwaways.setCount(record.name(), throwaways.count(record.name()) + count);
            }
            long bytes = record.estimatedBytes() - CHUNK_BYTES * record.chunks().size();
            budget.of(record.name()).addRecords(bytes * count);
        });
    }

    /**
     * Updates the tenant that is charged for a namespace's use of shared resources, from the namespace's record.
     *
     * @param lastTeam the ID of the team that is charged if the name has no record, or null
     */
    public void updateTenant(String name, @Nullable String lastTeam) {
        Tenants tenants = budget.tenants();
        synchronized (tenants) { // Keeps a deletion from overwriting the tenant of a new namespace.
            find(name)
                    .ifPresentOrElse(
                            record -> tenants.put(name, record.team()), () -> tenants.putDeleted(name, lastTeam));
        }
    }

    public Teams teams() {
        return teams;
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

    /** Returns a condition for another write, which fails if the namespace has been deleted or changes before it. */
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
     * Reserves the memory by which a record grows, and returns a task that releases the reservation.
     *
     * @throws ChangeRefusedException if the budget has no room, which never happens to a record that does not grow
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
     * Like {@link #put}, but first {@linkplain #reserve reserves} the memory. A new namespace joins the team that owns
     * its prefix, and is refused if that team is at its maximum.
     */
    public void putIfRoom(
            @Nullable NamespaceRecord previous, NamespaceRecord next, Map<String, String> contents, List<Change> others)
            throws IOException, ChangeRefusedException {
        Runnable release = reserve(previous, next);
        try {
            Teams.Write write = (team, changes) -> put(previous, next.withTeam(team), contents, others, changes);
            if (next.source() == Source.FILE) {
                teams.importNamespace(next.name(), write);
            } else if (previous == null || previous.source() != Source.API) {
                teams.addNamespace(next.name(), write);
            } else {
                put(previous, next, contents, others);
            }
        } finally {
            release.run();
        }
    }

    /**
     * Replaces a record; see {@link StoredRecords#replace}.
     *
     * @param contents the chunks that {@link StoredTrust#of} has produced, or none if the trust is unchanged
     */
    public void put(
            @Nullable NamespaceRecord previous, NamespaceRecord next, Map<String, String> contents, List<Change> others)
            throws IOException {
        put(previous, next, contents, others, List.of());
    }

    /** @param withRecord the changes that accompany the write of the record, but not those of its chunks */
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
            // This change is normally just the condition that the chunk exists. If an import could not write the chunk
            // earlier and only cached it, the change also stores it.
            Chunk chunk = chunks.get(key).orElseThrow(WriteConflictException::new);
            conditions.add(chunks.change(key, chunk, chunk));
        }
        write(next.source(), records, next.name(), previous, next, conditions);
        try {
            // Delete the previous chunks now. The budget is checked only for a record's growth, so the chunks of
            // replaced CRLs would otherwise accumulate beyond it.
            deleteIfUnused(previous == null ? Set.of() : previous.chunks());
        } catch (IOException e) {
            log.debug("Cannot delete the unused chunks of {}; will retry: {}", next.name(), e.getMessage());
        }
    }

    /**
     * Writes a record or a chunk. A change from the configuration file takes effect even if the store is unwritable,
     * because a new CRL must work on a full disk. {@link #maintain} stores it later, or a restart imports it again.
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

    /** Deletes a record, and thus any private keys, in one transaction with the other changes. */
    public void remove(NamespaceRecord namespace, List<Change> others) throws IOException {
        teams.removeNamespace(namespace.name(), (team, changes) -> {
            List<Change> all = Stream.concat(others.stream(), changes.stream()).toList();
            records.replace(namespace.name(), namespace, null, all);
        });
    }

    /**
     * Assembles the trust files from the record and its chunks. Reads the store only for a chunk that has not reached
     * this gateway's cache yet.
     *
     * @throws WriteConflictException if a chunk is gone, which means that the record has been replaced
     */
    public ExternalTrust load(NamespaceName name, StoredTrust stored) throws IOException {
        Map<String, InputFile> files = new HashMap<>();
        for (Map.Entry<String, StoredTrust.Content> file : stored.files().entrySet()) {
            StringBuilder text = new StringBuilder(file.getValue().start());
            for (String key : file.getValue().chunks()) {
                if (chunks.get(key).isEmpty()) {
                    chunks.refresh(key);
                }
                text.append(
                        chunks.get(key).orElseThrow(WriteConflictException::new).content());
            }
            byte[] content = Base64.getDecoder().decode(text.toString());
            files.put(file.getKey(), new InputFile("the stored " + file.getKey(), () -> content));
        }
        return new ExternalTrust(name, stored.options(), files);
    }

    /** Stores the imports that found the store unwritable, and deletes the chunks that no record uses. */
    void maintain() throws IOException {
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
