package io.rollcall.server.tenant.deletion;

import io.rollcall.server.base.config.GatewayConfig;
import io.rollcall.server.base.config.NamespaceKind;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.store.DamagedRecords;
import io.rollcall.server.store.records.RecordStore.Change;
import io.rollcall.server.store.records.RecordStore.Kind;
import io.rollcall.server.tenant.blocklist.CertificateBlocklist;
import io.rollcall.server.tenant.change.Administrator;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import io.rollcall.server.tenant.namespace.NamespaceEditor;
import io.rollcall.server.tenant.namespace.record.NamespaceRecord;
import io.rollcall.server.tenant.namespace.record.Namespaces;
import io.rollcall.server.tenant.team.Team;
import io.rollcall.server.tenant.team.Teams;
import java.io.IOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the deletion of namespaces, and checks whether a new namespace may reuse the name of an earlier one.
 * Thread-safe.
 */
public final class NamespaceDeleter {
    private static final long WAIT_SECONDS = 10;

    private final Deletions deletions;
    private final Namespaces namespaces;
    private final Teams teams;
    private final Registry registry;
    private final CertificateBlocklist blocklist;
    private final DamagedRecords damaged;
    private final Clock clock;

    /** The namespaces in this gateway's configuration file. */
    private volatile Set<NamespaceName> configured = Set.of();

    /** The reason why a namespace that has data is not served. */
    public enum Cause {
        UNCONFIGURED,
        DAMAGED,
        DELETING
    }

    /** @param nodes the number of stored nodes, or 0 if they cannot be read */
    public record Unserved(NamespaceName name, Cause cause, int nodes) {}

    NamespaceDeleter(
            Deletions deletions,
            Namespaces namespaces,
            Teams teams,
            Registry registry,
            CertificateBlocklist blocklist,
            DamagedRecords damaged,
            Clock clock) {
        this.deletions = deletions;
        this.namespaces = namespaces;
        this.teams = teams;
        this.registry = registry;
        this.blocklist = blocklist;
        this.damaged = damaged;
        this.clock = clock;
    }

    /**
     * Returns the namespaces that have stored data but are not served. Each is either damaged, being deleted, or no
     * longer defined by the API or the configuration file.
     */
    public List<Unserved> unserved() {
        Set<NamespaceName> deleting = deletions.pending();
        SortedMap<NamespaceName, Integer> candidates = new TreeMap<>(withData());
        deleting.forEach(name -> candidates.putIfAbsent(name, 0));
        List<Unserved> unserved = new ArrayList<>();
        candidates.forEach((name, nodes) -> {
            if (deleting.contains(name)) {
                unserved.add(new Unserved(name, Cause.DELETING, nodes));
            } else if (registry.damaged().containsKey(name)) {
                unserved.add(new Unserved(name, Cause.DAMAGED, nodes));
            } else if (namespaces
                            .find(name.value())
                            .filter(NamespaceRecord::isServed)
                            .isEmpty()
                    && !configured.contains(name)) {
                unserved.add(new Unserved(name, Cause.UNCONFIGURED, nodes));
            }
        });
        return unserved;
    }

    /**
     * Starts to delete a namespace, unless that is already in progress, and waits a few seconds for the result.
     *
     * @return false if the deletion continues in the background
     * @throws ChangeRefusedException if a configuration file defines the namespace, or there is nothing to delete
     */
    public boolean delete(Administrator by, NamespaceName name) throws IOException, ChangeRefusedException {
        if (!configured.contains(name)) {
            // A deletion must write the namespace's own record and its deletion record, which is impossible if they are
            // damaged. If either is damaged, discard it first. Keep all other damaged records until the deletion has
            // been stored, because they prevent the namespace from being served. One of them may be a revocation, and
            // discarding it earlier could let a revoked caller regain access.
            damaged.discard(name, EnumSet.of(Kind.NAMESPACE, Kind.NAMESPACE_DELETION));
        }
        NamespaceDeletion previous = deletions.refresh(name).orElse(null);
        if (previous == null || previous.isComplete()) {
            start(by, name, previous);
        }
        damaged.discardAll(name);
        return awaitEnd(name);
    }

    private void start(Administrator by, NamespaceName name, @Nullable NamespaceDeletion previous)
            throws IOException, ChangeRefusedException {
        Optional<NamespaceRecord> namespace = namespaces.findLatest(name.value());
        if (namespace.map(NamespaceRecord::issued).isEmpty()) {
            requireNotConfigured(name, "; remove it from the file first");
        }
        if (namespace.isPresent()) {
            remove(by, name, namespace.get().team(), namespace.get(), previous);
            return;
        }
        if (!hasData(name) && !deletions.pending().contains(name)) {
            throw new ChangeRefusedException("the namespace " + name + " has no data to delete");
        }
        // The namespace has data, but its own record is missing. That happens if the record was damaged, and delete()
        // has discarded it. The namespace then still counts toward its team's maximum number of namespaces, so also
        // remove it from the team.
        Optional<Team> owner = teams.findLatest(Team.prefixOf(name.value()).orElse(""));
        remove(by, name, owner.map(Team::id).orElse(null), null, previous);
    }

    /**
     * Starts to delete a namespace, provided that its stored record still equals {@code namespace}. Does not wait for
     * the deletion to complete.
     */
    void startIfUnchanged(String by, NamespaceRecord namespace) throws IOException {
        NamespaceName name = new NamespaceName(namespace.name());
        remove(
                new Administrator(by, List.of()),
                name,
                namespace.team(),
                namespace,
                deletions.refresh(name).orElse(null));
    }

    private void remove(
            Administrator by,
            NamespaceName name,
            @Nullable String team,
            @Nullable NamespaceRecord expected,
            @Nullable NamespaceDeletion previous)
            throws IOException {
        NamespaceDeletion deletion = NamespaceDeletion.started(name.value(), team, by, clock.instant(), previous);
        teams.removeNamespace(name.value(), expected, by.and(List.of(deletions.change(name, previous, deletion))));
        deletions.refresh(name);
    }

    /** Returns the deletions of a team's namespaces, in no particular order. Never blocks. */
    public Stream<NamespaceDeletion.Entry> deletedFrom(Team team) {
        return deletions.all().stream().flatMap(deletion -> deletion.entriesOf(team.id()));
    }

    /**
     * Returns the IDs of the namespace's members that have a disk (see {@link ClusterHealth#membersWithDisks}). Returns
     * empty if they are unknown, because this gateway's copy of the namespace is damaged or stale.
     */
    public Optional<List<Integer>> membersWithDisks(NamespaceName name) {
        if (registry.damaged().containsKey(name) || !registry.freshness().age().isZero()) {
            return Optional.empty();
        }
        NamespaceState state = registry.withData().get(name);
        return Optional.of(
                state == null ? List.of() : new ClusterHealth(state, true, clock.instant()).membersWithDisks());
    }

    /**
     * Checks that a new namespace may take this name. The name is refused if the configuration file defines it, or if
     * an earlier namespace of that name is still being deleted. A new name is also refused if the tenant has too many
     * deleted ones. Implements {@link NamespaceEditor.NameCheck}.
     *
     * <p>A managed namespace also cannot take a name that still has data. A namespace with an external CA can, so that
     * an operator can move it from the configuration file to the API without losing its registered nodes.
     */
    public List<Change> requireUnused(NamespaceName name, NamespaceKind kind)
            throws IOException, ChangeRefusedException {
        requireNotConfigured(name, "; choose another name");
        deletions.refresh(name);
        boolean hasEnded = awaitEnd(name);
        NamespaceDeletion last = deletions.find(name).orElse(null);
        if (!hasEnded || (last != null && !last.isComplete())) {
            throw new ChangeRefusedException(
                    "an earlier namespace named " + name + " is still being deleted; try again later");
        }
        String team =
                Team.prefixOf(name.value()).flatMap(teams::find).map(Team::id).orElse(null);
        if ((last == null || !Objects.equals(last.team(), team)) && !deletions.hasRoomForName(team)) {
            throw new ChangeRefusedException("the names of "
                    + (team == null ? "deleted namespaces without a team" : "the team's deleted namespaces")
                    + " have used their part of the gateway's memory; reuse one of those names, wait until their audit"
                    + " records have expired, or ask the gateway's administrator to raise its memory limit");
        }
        List<Change> conditions = List.of(deletions.change(name, last, last));
        if (kind == NamespaceKind.MANAGED && hasData(name)) {
            throw new ChangeRefusedException(
                    "an earlier namespace named " + name + " still has data; choose another name, or"
                            + " delete that data with 'rollcall namespace delete " + name + "'");
        }
        return conditions;
    }

    private void requireNotConfigured(NamespaceName name, String remedy) throws ChangeRefusedException {
        if (configured.contains(name)) {
            throw new ChangeRefusedException(
                    "the configuration file of this gateway defines the namespace " + name + remedy);
        }
    }

    private boolean awaitEnd(NamespaceName name) {
        return deletions
                .whenEnded(name)
                .completeOnTimeout(false, WAIT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    void configure(GatewayConfig changed) {
        configured = changed.ownSettings().keySet();
    }

    /** Returns the names that have stored data, each with its number of nodes. */
    private Map<NamespaceName, Integer> withData() {
        Map<NamespaceName, Integer> nodes = new HashMap<>();
        Stream.concat(blocklist.namespaces(), namespaces.all().stream().map(NamespaceRecord::name))
                .forEach(name -> nodes.put(new NamespaceName(name), 0));
        registry.withData()
                .forEach((name, state) -> nodes.put(name, state.nodes().size()));
        registry.damaged().keySet().forEach(name -> nodes.put(name, 0));
        return nodes;
    }

    /** Returns whether {@link #withData} has the name, without listing all namespaces. */
    private boolean hasData(NamespaceName name) {
        return namespaces.find(name.value()).isPresent()
                || blocklist.namespaces().anyMatch(name.value()::equals)
                || registry.withData().containsKey(name)
                || registry.damaged().containsKey(name);
    }

    /**
     * Returns whether the registry's data under this name may belong to a deleted namespace. A gateway receives each
     * kind of record on a separate etcd watch, so it can learn of a new namespace before it learns that the previous
     * one of that name was deleted. The result is true if the name has data while this gateway's state may be outdated.
     */
    boolean mayHaveMissedADeletion(NamespaceName name) {
        return !registry.freshness().age().isZero() && registry.withData().containsKey(name);
    }
}
