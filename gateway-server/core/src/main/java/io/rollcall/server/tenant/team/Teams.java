package io.rollcall.server.tenant.team;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.collect.Sets;
import io.rollcall.server.access.limits.GatewayBudget;
import io.rollcall.server.base.identity.Tenant;
import io.rollcall.server.store.records.RecordStore;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.store.records.StoredRecords;
import io.rollcall.server.store.records.WriteConflictException;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.change.RandomIds;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord.Source;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores the teams, and assigns namespaces to them. Several gateways may change a team at once, so each write requires
 * that the team's record and its {@link PrefixIndex} are unchanged. Concurrent requests therefore cannot give a team
 * more namespaces than its maximum. Nor can they create a namespace that has the team's prefix in its name but does not
 * belong to the team.
 *
 * <p>The methods that throw {@link IOException} access the store, and the others never block. Thread-safe.
 */
public final class Teams {
    /**
     * The maximum number of existing namespaces that a team can adopt (take over) when it is created. All of them are
     * updated in one transaction, and by default etcd accepts at most 128 operations in a transaction.
     */
    private static final int MAX_ADOPTED = 100;

    /**
     * The maximum total size of the records of the namespaces that a new team adopts. They are all rewritten in one
     * transaction. By default, etcd refuses a request of more than 1.5 MiB, and that error would look like a failure of
     * the store.
     */
    private static final int MAX_ADOPTED_BYTES = 1 << 20;

    /**
     * The maximum number of attempts for a write. It is rarely reached, because an attempt is repeated only after
     * another gateway's write has succeeded, and each gateway sends one write per prefix at a time.
     */
    private static final int MAX_ATTEMPTS = 100;

    private final RecordStore store;
    private final GatewayBudget budget;
    private final SecureRandom random;
    private final StoredRecords<Team> records;
    private final Namespaces namespaces;
    private final Map<String, Team> byId = new ConcurrentHashMap<>();
    private final Interner<PrefixLock> locks = Interners.newWeakInterner();

    /**
     * The lock of a name prefix. A team owns the namespaces whose names start with its prefix, so a change to the team
     * and a change to one of those namespaces take the same lock. This gateway's requests then run one at a time, and
     * their writes do not conflict. The lock also keeps a team from being created while a namespace with the team's
     * prefix is being imported from the configuration file.
     */
    private record PrefixLock(String prefix) {}

    @FunctionalInterface
    private interface Decision<E extends Exception> {
        void commit(@Nullable Team team, PrefixIndex index) throws IOException, E;
    }

    public Teams(RecordStore store, Namespaces namespaces, GatewayBudget budget, SecureRandom random)
            throws IOException {
        this.random = random;
        this.budget = budget;
        this.store = store;
        this.namespaces = namespaces;
        this.records = new StoredRecords<>(store, Kind.TEAM, Team.class);
        records.meter((team, count) -> {
            if (count > 0) {
                byId.put(team.id(), team);
            } else if (!find(team.name()).equals(Optional.of(team))) {
                byId.remove(team.id(), team);
            }
        });
    }

    public Optional<Team> find(String name) {
        return records.get(name);
    }

    /** Like {@link #find}, but reads the store, so it includes a change that another gateway has just made. */
    public Optional<Team> findLatest(String name) throws IOException {
        return Team.isValidName(name) ? records.refresh(name) : Optional.empty();
    }

    public Optional<Team> findById(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Returns all teams, ordered by name. */
    public List<Team> all() {
        return records.all().stream().sorted(Comparator.comparing(Team::name)).toList();
    }

    /** Returns the sorted names of a team's namespaces. Scans all namespaces. */
    public List<String> namespacesOf(String teamId) {
        return namespaces.all().stream()
                .filter(record -> teamId.equals(record.team()))
                .map(NamespaceRecord::name)
                .sorted()
                .toList();
    }

    /**
     * Returns a condition to add to the write of another record. It makes that write fail if the team has been deleted,
     * or if the team's record changes before the write is committed.
     */
    public Change condition(Team team) {
        return records.condition(team.name(), current -> current.id().equals(team.id()));
    }

    /**
     * Creates a team. From then on, each new namespace with its prefix belongs to it.
     *
     * @param adopt whether the team gets the existing namespaces with its prefix
     * @throws IllegalArgumentException if the name or the maximum is invalid
     * @throws ChangeRefusedException if the team exists, or a namespace has its prefix and is not adopted
     */
    public Team create(Administrator by, String name, int maxNamespaces, boolean adopt)
            throws IOException, ChangeRefusedException {
        Team team = new Team(name, RandomIds.next(random), maxNamespaces);
        decide(name, (existing, index) -> {
            if (existing != null) {
                throw new ChangeRefusedException("already_exists", "the team " + name + " already exists");
            }
            SortedMap<String, NamespaceRecord> adopted = readNamespaces(index);
            requireCanAdopt(team, adopted, adopt);
            List<Change> changes = new ArrayList<>(List.of(index.replacedBy(adopted.keySet())));
            for (NamespaceRecord record : adopted.values()) {
                changes.add(namespaces.adoption(record, team.id()));
            }
            records.replace(name, null, team, by.and(changes));
            for (String namespace : adopted.keySet()) {
                namespaces.findLatest(namespace);
            }
        });
        return team;
    }

    private SortedMap<String, NamespaceRecord> readNamespaces(PrefixIndex index) throws IOException {
        Set<String> cached = namespaces.all().stream()
                .map(NamespaceRecord::name)
                .filter(name -> name.startsWith(index.prefix() + "-"))
                .collect(Collectors.toSet());
        SortedMap<String, NamespaceRecord> found = new TreeMap<>();
        for (String name : Sets.union(index.names(), cached)) {
            namespaces.findLatest(name).ifPresent(record -> found.put(name, record));
        }
        return found;
    }

    private static void requireCanAdopt(Team team, Map<String, NamespaceRecord> existing, boolean adopt)
            throws ChangeRefusedException {
        for (NamespaceRecord record : existing.values()) {
            if (record.team() != null) { // Another gateway has created the team since this one looked for it.
                throw new ChangeRefusedException("already_exists", record.name() + " already belongs to a team");
            }
            if (record.source() != Source.API) {
                throw new ChangeRefusedException(
                        "prefix_in_use",
                        "a team cannot adopt " + record.name() + ", which comes from the configuration file; once it"
                                + " has left that file, define it with 'rollcall namespace apply -f FILE', or delete it");
            }
        }
        if (!adopt && !existing.isEmpty()) {
            throw new ChangeRefusedException(
                    "prefix_in_use",
                    "these namespaces already have the prefix " + team.name() + "-: " + list(existing.keySet())
                            + "; choose another name, or adopt them (--adopt), which gives the team their keys and"
                            + " their history");
        }
        if (existing.size() > MAX_ADOPTED) {
            throw new ChangeRefusedException(existing.size() + " namespaces have the team's prefix, but a team can"
                    + " adopt at most " + MAX_ADOPTED + "; delete some of them, or choose another name");
        }
        if (StoredRecords.toJson(existing).length() > MAX_ADOPTED_BYTES) {
            throw new ChangeRefusedException(
                    "the records of the namespaces with the team's prefix exceed 1 MiB, which"
                            + " is the most that a team can adopt; shorten their CRLs or trust bundles, or choose another name");
        }
        if (existing.size() > team.maxNamespaces()) {
            throw new ChangeRefusedException(
                    "team_full", "to adopt its namespaces, the team needs a maximum of at least " + existing.size());
        }
    }

    /**
     * Changes a team's maximum number of namespaces. A team that already has more keeps them all, but cannot create
     * another.
     *
     * @throws IllegalArgumentException if the maximum is invalid
     */
    public void setMaxNamespaces(Administrator by, Team seen, int maxNamespaces) throws IOException {
        records.replace(seen.name(), seen, new Team(seen.name(), seen.id(), maxNamespaces), by.conditions());
    }

    /** @throws ChangeRefusedException if the team has a namespace */
    public void delete(Administrator by, Team seen) throws IOException, ChangeRefusedException {
        decide(seen.name(), (_, index) -> {
            Set<String> remaining = readNamespaces(index).keySet();
            if (!remaining.isEmpty()) {
                throw new ChangeRefusedException(
                        "team_not_empty",
                        "the team " + seen.name() + " still has namespaces; delete them first: " + list(remaining));
            }
            records.replace(seen.name(), seen, null, by.and(List.of(index.replacedBy(Set.of()))));
        });
    }

    /**
     * Stores a namespace; see {@link Namespaces#putIfRoom}. If it is being defined through the API for the first time,
     * and its name has a team's prefix, the namespace joins that team. It is refused if the team already has its
     * maximum number of namespaces.
     *
     * @throws IllegalArgumentException if the configuration file defines the namespace, but a team owns its prefix
     */
    public void putNamespace(
            @Nullable NamespaceRecord previous, NamespaceRecord next, Map<String, String> contents, List<Change> others)
            throws IOException, ChangeRefusedException {
        String prefix = Team.prefixOf(next.name()).orElse(null);
        if (prefix != null && next.source() == Source.FILE) {
            synchronized (locks.intern(new PrefixLock(prefix))) {
                // The cache cannot be outdated, because only a single gateway, and never a gateway cluster, can define
                // namespaces in its configuration file.
                checkArgument(
                        find(prefix).isEmpty(),
                        "namespaces.%s is refused, because its prefix is reserved for the team %s; remove the section, or"
                                + " choose another name",
                        next.name(),
                        prefix);
                namespaces.putIfRoom(previous, next, contents, others, List.of());
            }
        } else if (prefix != null && (previous == null || previous.source() != Source.API)) {
            decide(prefix, (team, index) -> {
                requireRoom(team, index, next.name());
                List<Change> membership = List.of(records.change(prefix, team, team), index.adding(next.name()));
                namespaces.putIfRoom(
                        previous, next.withTeam(team == null ? null : team.id()), contents, others, membership);
            });
        } else {
            namespaces.putIfRoom(previous, next, contents, others, List.of());
        }
    }

    /** Throws the refusal that {@link #putNamespace} would throw for a new name, but changes nothing. */
    public void requireRoom(String namespace) throws IOException, ChangeRefusedException {
        Optional<String> prefix = Team.prefixOf(namespace);
        if (prefix.isPresent()) {
            decide(prefix.get(), (team, index) -> requireRoom(team, index, namespace));
        }
    }

    private void requireRoom(@Nullable Team team, PrefixIndex index, String name) throws ChangeRefusedException {
        if (team != null
                && index.names().size() >= team.maxNamespaces()
                && !index.names().contains(name)) {
            throw new ChangeRefusedException(
                    "team_full",
                    "the team " + team.name() + " has reached its maximum number of namespaces, which is "
                            + team.maxNamespaces() + "; delete one, or ask the gateway's administrator to raise it");
        }
        if (team != null && !budget.hasRoomForNamespace(Tenant.team(team.id()))) {
            throw new ChangeRefusedException("the gateway is short of memory or connections, and the team "
                    + team.name() + " has used its part of the reserve; stop nodes or delete a namespace, or ask the"
                    + " gateway's administrator to raise its limits");
        }
    }

    /** See {@link Namespaces#remove}. The namespace then no longer counts toward its team's maximum. */
    public void removeNamespace(String name, @Nullable NamespaceRecord expected, List<Change> others)
            throws IOException {
        Optional<String> prefix = Team.prefixOf(name);
        if (prefix.isEmpty()) {
            namespaces.remove(name, expected, others);
            return;
        }
        decide(
                prefix.get(),
                (_, index) -> namespaces.remove(
                        name,
                        expected,
                        Stream.concat(others.stream(), Stream.of(index.removing(name)))
                                .toList()));
    }

    /**
     * Reads the team and the {@code PrefixIndex} of a name prefix from the store, and passes them to {@code decision},
     * which validates a change and writes it. If that write fails because another gateway has changed either record,
     * this method reads them again and retries.
     */
    private <E extends Exception> void decide(String prefix, Decision<E> decision) throws IOException, E {
        synchronized (locks.intern(new PrefixLock(prefix))) {
            Optional<Team> team = findLatest(prefix);
            PrefixIndex index = PrefixIndex.read(store, prefix);
            for (int attempt = 1; ; attempt++) {
                try {
                    decision.commit(team.orElse(null), index);
                    return;
                } catch (WriteConflictException e) {
                    Optional<Team> latestTeam = findLatest(prefix);
                    PrefixIndex latestIndex = PrefixIndex.read(store, prefix);
                    if (attempt == MAX_ATTEMPTS || (latestTeam.equals(team) && latestIndex.equals(index))) {
                        throw e;
                    }
                    team = latestTeam;
                    index = latestIndex;
                }
            }
        }
    }

    private static String list(Set<String> names) {
        return names.stream().limit(10).collect(Collectors.joining(", "))
                + (names.size() > 10 ? " and " + (names.size() - 10) + " more" : "");
    }
}
