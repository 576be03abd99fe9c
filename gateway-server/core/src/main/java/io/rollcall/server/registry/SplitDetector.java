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
 * Detects a split in a cluster that has no terms, by finding two nodes that both keep reporting themselves as the
 * leader (L5). Without terms, only the order of the reports distinguishes a split from a change of leader. In these
 * examples, each digit is a report in which node 1 or node 2 names itself as the leader:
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
    /**
     * A node that has not reported itself as the leader for this many heartbeat intervals is assumed to no longer claim
     * the leadership.
     */
    private static final int MAX_MISSED_REPORTS = 3;

    private final Ticker ticker;
    private final Map<Key, Reports> reports = new ConcurrentHashMap<>();
    private final Set<NamespaceName> inConflict = ConcurrentHashMap.newKeySet();

    private record Key(NamespaceName namespace, NodeId node) {}

    /**
     * A series of reports in which one session has named itself as the leader without interruption. {@code first} and
     * {@code latest} are the monotonic times of the first and the latest report.
     */
    private record Reports(Session session, long first, long latest, Duration interval) {}

    public SplitDetector(Ticker ticker) {
        this.ticker = ticker;
    }

    /**
     * Records a leader report, and returns whether two nodes both keep claiming the leadership. A node claims it by
     * reporting itself as the leader. Let A be the leader that this report names, and let B be the registry's current
     * leader. The result is true if B has made a claim both before and after A's latest claim.
     *
     * <p>In a split cluster, the followers on each side could change the registry's leader just before their own leader
     * makes its claim. Every claim would then agree with the registry. To detect such a split, this method also checks
     * the reports that followers send.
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

    /**
     * Discards the record of a node's leader reports. Call this method when the node has stepped down as the leader.
     */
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

    /**
     * Returns the namespaces in which two nodes claim to be the leader. The result is complete for the namespaces that
     * this gateway owns, and may also include others.
     */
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
