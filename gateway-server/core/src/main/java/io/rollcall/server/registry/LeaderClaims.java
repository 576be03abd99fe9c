package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.leader.LeaderConflict;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the most recent leader report of each node, including refused reports, so that the console can show which
 * nodes disagree with the registry. For example, if the registry records node 4 as the leader in term 8:
 *
 * <pre>
 *   node 3   reported node 3 for term 7 (refused)
 *   node 4   reported node 4 for term 8 (accepted)
 *   node 5   has not reported
 * </pre>
 *
 * <p>These reports, called claims, are held only in memory and are lost on restart. There is at most one claim for each
 * node in the node list. Heartbeats do not update claims.
 *
 * <p>The writer thread adds claims and removes the claims of nodes that are no longer listed. Any thread may read.
 */
public final class LeaderClaims implements RegistryListener {
    private final Map<NamespaceName, Map<NodeId, Claim>> namespaces = new ConcurrentHashMap<>();

    /**
     * @param reporter the session that sent the report
     * @param term the reported term, or 0 if the report had none (legacy clients send none)
     * @param refusal the refusal message, or empty if the report was accepted
     */
    public record Claim(Session reporter, NodeId leader, long term, Instant at, String refusal) {

        /**
         * Returns whether this leader report agrees with the recorded leader state. The report must have the recorded
         * term. If a leader is recorded for that term, the report must also name that leader.
         */
        public boolean agreesWith(LeaderRegister register) {
            NodeId recordedLeader = register.current().map(Session::node).orElse(register.elected());
            return term == register.term() && (recordedLeader == null || recordedLeader.equals(leader));
        }

        /**
         * Returns whether this report comes from a former leader and is merely outdated, so that it should not be shown
         * as a disagreement (L5).
         *
         * <p>In a cluster without terms, a leader that steps down simply stops sending reports, and never reports its
         * successor. Its last report therefore still names it as the leader, although it no longer claims to lead.
         */
        public boolean isSupersededIn(NamespaceState state) {
            LeaderRegister register = state.leader();
            LeaderConflict conflict = register.conflict();
            boolean couldLead = state.live(reporter)
                    .filter(node -> node.role().isLeaderEligible() && state.isReady(node))
                    .isPresent();
            return term == 0
                    && register.term() == 0
                    && leader.equals(reporter.node())
                    && couldLead
                    && !reporter.equals(register.leader())
                    && (conflict == null || !conflict.claimant().equals(leader));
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
            if (entry.change() instanceof Change.NodeRemoved removal) {
                claims.remove(removal.node());
            }
        }
    }

    /**
     * Records a node's leader report, and whether it was accepted. Ignores a report that was not sent by the node's
     * current session.
     */
    public void recordReport(NamespaceRegistry namespace, ReportLeader report, ReportLeader.Report result) {
        NodeId reporter = report.reporter();
        Map<NodeId, Claim> claims = of(namespace.name());
        namespace
                .state()
                .live(reporter, report.incarnationNumber())
                .map(Node::session)
                .ifPresent(session -> claims.put(
                        reporter, new Claim(session, report.leader(), report.term(), report.now(), result.message())));
        if (namespace.state().node(reporter).isEmpty()) {
            claims.remove(reporter); // The node was removed in the meantime, and nothing else would delete its claim.
        }
    }

    /** Discards a node's last leader report, because the node has stepped down as the leader. */
    public void forget(NamespaceName namespace, NodeId node) {
        of(namespace).remove(node);
    }

    /**
     * Returns the most recent leader report from the given session, or empty if that session has sent none since the
     * gateway started.
     */
    public Optional<Claim> of(NamespaceName namespace, Session session) {
        return Optional.ofNullable(of(namespace).get(session.node()))
                .filter(claim -> claim.reporter().equals(session));
    }

    /**
     * Returns each node's most recent leader report in a namespace. If this gateway does not serve the namespace,
     * returns a temporary empty map, so anything added to that map is discarded.
     */
    private Map<NodeId, Claim> of(NamespaceName namespace) {
        Map<NodeId, Claim> claims = namespaces.get(namespace);
        return claims != null ? claims : new ConcurrentHashMap<>();
    }
}
