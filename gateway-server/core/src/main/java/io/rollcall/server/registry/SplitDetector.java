package io.rollcall.server.registry;

import com.github.benmanes.caffeine.cache.Ticker;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.leader.LeaderConflict;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects two nodes that both keep reporting themselves as the leader without a term (L5). Without terms, only the
 * order of the reports distinguishes a split from a change of leader:
 *
 * <pre>
 *   1 1 2 2 2     node 2 has taken over
 *   1 1 2 1 1     node 1 has taken over again
 *   1 2 1 2       both keep reporting: a conflict
 * </pre>
 *
 * <p>The times of the reports are held only in the memory of the namespace's owner. After a restart or failover, a
 * conflict clears and is detected again within two heartbeat intervals. Thread-safe.
 */
public final class SplitDetector implements RegistryListener {
    /** A node that has not reported itself as the leader for this many heartbeat intervals counts as having stopped. */
    private static final int MAX_MISSED_REPORTS = 3;

    private final Ticker ticker;
    private final Map<Key, Reports> reports = new ConcurrentHashMap<>();
    private final Set<NamespaceName> inConflict = ConcurrentHashMap.newKeySet();

    private record Key(NamespaceName namespace, NodeId node) {}

    /** The monotonic times of the first and the latest report in an uninterrupted series. */
    private record Reports(Session session, long first, long latest, Duration interval) {}

    public SplitDetector(Ticker ticker) {
        this.ticker = ticker;
    }

    /**
     * Records a leader report, and returns whether two nodes are both still reporting themselves as the leader. The two
     * nodes are the one that this report names, and the one that the registry has recorded. They count as rivals if the
     * recorded leader has reported itself both before and after the last time that the named node did so.
     *
     * <p>The check also applies when a follower sends the report. Without it, followers on both sides of a split could
     * keep changing the recorded leader, each time just before their own leader reports itself. Neither leader's report
     * would then ever contradict the registry.
     */
    public boolean record(
            NamespaceRegistry namespace, NodeId reporter, long incarnationNumber, NodeId leader, long term) {
        NamespaceState state = namespace.state();
        Optional<Node> node = state.live(reporter, incarnationNumber);
        if (node.isEmpty()) {
            return false;
        }
        Optional<Reports> claimant = term == 0 ? ongoing(namespace, leader) : Optional.empty();
        Optional<Reports> rival = state.leader().current().flatMap(current -> ongoing(namespace, current.node()));
        Key key = new Key(namespace.name(), reporter);
        if (term == 0 && leader.equals(reporter)) {
            long now = ticker.read();
            reports.put(
                    key,
                    new Reports(
                            node.get().session(),
                            claimant.map(Reports::first).orElse(now),
                            now,
                            node.get().timing().heartbeatInterval()));
        } else {
            reports.remove(key);
        }
        return claimant.isPresent()
                && rival.isPresent()
                && rival.get().first() - claimant.get().latest() < 0
                && claimant.get().latest() - rival.get().latest() < 0;
    }

    /** Ends the series of reports of a node that has stepped down. */
    public void forget(NamespaceName namespace, NodeId node) {
        reports.remove(new Key(namespace, node));
    }

    @Override
    public void promoted(NamespaceName namespace, NamespaceState state, Ownership ownership) {
        committed(namespace, state, List.of());
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        if (after.leader().conflict() == null) {
            end(namespace);
        } else {
            inConflict.add(namespace);
        }
    }

    @Override
    public void end(NamespaceName namespace) {
        inConflict.remove(namespace);
    }

    /** Returns the namespaces that have a conflict, including all those that this gateway owns. */
    public Set<NamespaceName> inConflict() {
        return Set.copyOf(inConflict);
    }

    /**
     * Returns whether a leader conflict in a cluster without terms is over, because one of the two nodes no longer
     * reports itself as the leader.
     */
    public boolean hasConflictEnded(NamespaceRegistry namespace, LeaderRegister leader) {
        LeaderConflict conflict = leader.conflict();
        return conflict != null
                && conflict.term() == 0
                && (ongoing(namespace, conflict.claimant()).isEmpty()
                        || leader.current()
                                .flatMap(current -> ongoing(namespace, current.node()))
                                .isEmpty());
    }

    private Optional<Reports> ongoing(NamespaceRegistry namespace, NodeId node) {
        return Optional.ofNullable(reports.get(new Key(namespace.name(), node)))
                .filter(found -> !hasExpired(found)
                        && namespace.state().live(found.session()).isPresent());
    }

    private boolean hasExpired(Reports found) {
        return ticker.read() - found.latest() > found.interval().toNanos() * MAX_MISSED_REPORTS;
    }

    /** Discards the records of nodes that have stopped reporting. Must be called periodically. */
    public void expire() {
        reports.values().removeIf(this::hasExpired);
    }
}
