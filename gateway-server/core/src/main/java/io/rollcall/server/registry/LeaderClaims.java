package io.rollcall.server.registry;

import io.rollcall.server.leader.LeaderRegister;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What each node last named as leader, refused reports included, so that the console can show who disagrees with the
 * registry.
 *
 * <pre>
 *   alpha, led by node 4, term 8     3 → node 3, term 7, refused     4 → node 4, term 8     5 has named none
 * </pre>
 *
 * <p>Kept in memory alone: a restart forgets it. There is at most one claim for each listed node. Heartbeats do not come
 * here.
 *
 * <p>Threads: the writer's thread adds claims and removes those of nodes that are gone; any thread reads.
 */
public final class LeaderClaims implements RegistryListener {
    private final Map<NamespaceName, Map<NodeId, Claim>> namespaces = new ConcurrentHashMap<>();

    /**
     * @param by the session that reported it
     * @param term 0: it named none, as older clients do
     * @param refusal the answer to a report that was refused; empty: it was accepted
     */
    public record Claim(Session by, NodeId leader, long term, Instant at, String refusal) {

        /** Returns whether the registry has the same leader and term on record, or no leader at all for this term. */
        public boolean isOnRecord(LeaderRegister register) {
            NodeId onRecord = register.current().map(Session::node).orElse(register.elected());
            return term == register.term() && (onRecord == null || onRecord.equals(leader));
        }
    }

    @Override
    public void begin(NamespaceName namespace, NamespaceState state, List<LogEntry> history) {
        namespaces.put(namespace, new ConcurrentHashMap<>());
    }

    @Override
    public void end(NamespaceName namespace) {
        namespaces.remove(namespace);
    }

    @Override
    public void committed(NamespaceName namespace, NamespaceState after, List<LogEntry> entries) {
        Map<NodeId, Claim> claims = of(namespace);
        for (LogEntry entry : entries) {
            if (entry.change() instanceof Change.NodeGone gone) {
                claims.remove(gone.node());
            }
        }
    }

    /** Keeps a report with the answer to it, unless its session is not the node's current one. */
    public void answered(NamespaceRegistry namespace, ReportLeader report, ReportLeader.Report answer) {
        NodeId reporter = report.reporter();
        Map<NodeId, Claim> claims = of(namespace.name());
        namespace
                .state()
                .live(reporter)
                .map(Node::session)
                .filter(session -> session.incarnation().isNamedBy(report.incarnationNumber()))
                .ifPresent(session -> claims.put(
                        reporter, new Claim(session, report.leader(), report.term(), report.now(), answer.message())));
        if (namespace.state().node(reporter).isEmpty()) {
            claims.remove(reporter); // it left meanwhile, and nobody else would remove this
        }
    }

    /** Returns what a session last named as leader; empty: nothing since the gateway started. */
    public Optional<Claim> of(NamespaceName namespace, Session session) {
        return Optional.ofNullable(of(namespace).get(session.node()))
                .filter(claim -> claim.by().equals(session));
    }

    /** Returns the claims of a namespace; those of one that is not served are not kept. */
    private Map<NodeId, Claim> of(NamespaceName namespace) {
        Map<NodeId, Claim> claims = namespaces.get(namespace);
        return claims != null ? claims : new ConcurrentHashMap<>();
    }
}
