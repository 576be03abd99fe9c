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
 * Stores the record of each namespace, and the chunks of its {@link StoredTrust}. Chunks are written first, and take
 * effect only through the record. A record's write requires that its chunks exist, and a chunk's removal requires that
 * the record is unchanged, so no record can name a missing chunk. Thread-safe.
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
        // Chunks are charged separately, because they precede and outlast their record.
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
     * Charges a name's use of shared resources to the tenant that its record names.
     *
     * @param lastTeam the ID of the team that is charged if the name has no record, or null
     */
    public void updateTenant(String name, @Nullable String lastTeam) {
        Tenants tenants = budget.tenants();
        synchronized (tenants) { // An earlier deletion must not overwrite a concurrent creation.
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

    /** Gateways that create namespaces concurrently can exceed the limit slightly. */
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
     * Reserves the memory by which a record grows, and returns the release.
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
            // A chunk that an import could only cache is stored by this change. Otherwise, it is just a condition.
            Chunk chunk = chunks.get(key).orElseThrow(WriteConflictException::new);
            conditions.add(chunks.change(key, chunk, chunk));
        }
        write(next.source(), records, next.name(), previous, next, conditions);
        try {
            // Only growth needs room, so a series of replaced CRLs must not accumulate.
            deleteIfUnused(previous == null ? Set.of() : previous.chunks());
        } catch (IOException e) {
            log.debug("Cannot delete the unused chunks of {}; will retry: {}", next.name(), e.getMessage());
        }
    }

    /** A revocation by file must work on a full disk. {@link #maintain} stores it later, or a restart imports it again. */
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
     * Assembles the files. Reads the store only if the watch on the chunks is behind that on the records.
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
