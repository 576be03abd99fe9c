package io.rollcall.server.registry.leader;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The current leader of a namespace and the highest Raft term reported so far. Immutable. {@link #evaluate} decides
 * whether to accept a leader report. Each row of this example shows an event and the state after it. The last column is
 * the node that won the current term, which is remembered even after that node stops being the leader.
 *
 * <pre>
 *   event                              result                       term   leader   elected
 *   (initial state)                                                 0      none     none
 *   node 3 reports itself for term 7   accepted                     7      node 3   node 3
 *   node 3 starts a new session        leader cleared               7      none     node 3
 *   node 5 reports node 3 for term 7   refused                      7      none     node 3
 *   node 4 reports itself for term 7   refused, conflict recorded   7      none     node 3
 *   node 4 reports itself for term 8   accepted                     8      node 4   node 4
 * </pre>
 *
 * @param term the highest term reported in this epoch, or 0 if none was reported. Only an operator can
 *     lower it, by clearing the whole register (L1)
 * @param elected the node that was reported as leader for {@code term}. This value is kept after the node's session
 *     ends, so that a different node is never accepted as leader for the same term (L2)
 * @param leader the current leader, or null if there is none, for example because the leader's session has ended (L3)
 * @param since the time at which {@code leader} was first reported. If there is no leader, the time at which the period
 *     without a leader began
 */
public record LeaderRegister(
        long term,
        @Nullable NodeId elected,
        @Nullable Session leader,
        Instant since,
        @Nullable LeaderConflict conflict) {

    /** Returns the initial leader state, in which no leader has been reported yet. */
    public static LeaderRegister empty(Instant since) {
        return new LeaderRegister(0, null, null, since, null);
    }

    public Optional<Session> current() {
        return Optional.ofNullable(leader);
    }

    /**
     * Returns a copy in which the leader is the bootstrap node (the node that creates the cluster). That node is
     * treated as the leader until the first leader report arrives (B6).
     */
    public LeaderRegister withBootstrapNode(Session bootstrapNode, Instant at) {
        return new LeaderRegister(term, elected, bootstrapNode, at, null);
    }

    /** Returns a copy without a leader, for use when the leader has stepped down or its session has ended (L3). */
    public LeaderRegister vacated(Instant at) {
        return new LeaderRegister(term, elected, null, at, term == 0 ? null : conflict);
    }

    public LeaderRegister withoutConflict() {
        return new LeaderRegister(term, elected, leader, since, null);
    }

    /**
     * Returns the node that won the current term or, in a cluster without terms, the current leader. A
     * {@link #conflict} is between this node and the claimant. Returns null if there is no such node.
     */
    public @Nullable NodeId incumbent() {
        return elected != null || leader == null ? elected : leader.node();
    }

    public LeaderVerdict evaluate(LeaderClaim claim) {
        if (claim.term() == 0) {
            // Accept a report without a term only if no node has reported a term yet (L4).
            return term == 0 ? evaluateWithoutTerm(claim) : refuse("none", "> " + term, null);
        }
        if (claim.term() > term) {
            return accept(claim);
        }
        if (claim.term() < term) {
            return refuse(claim.term(), "> " + term, null); // The term must never decrease (L1).
        }
        if (!claim.leader().node().equals(elected)) {
            return refuse(claim.term(), "> " + term, conflictWith(claim)); // A term has at most one leader (L2).
        }
        if (claim.leader().equals(leader) || claim.isSelfReported()) {
            return accept(claim);
        }
        // The report names the node that won the current term, but that node has since stepped down or started a new
        // session. The sender may be a follower that has not noticed this yet, so refuse the report. Within this term,
        // the node becomes the leader again only if it reports itself.
        return refuse(
                claim.term(),
                "> " + term + ", or a report from node " + elected
                        + " itself, because that node has stepped down or started a new session",
                null);
    }

    /**
     * Evaluates a leader report in a cluster that has no terms. The latest report determines the leader, unless two
     * nodes both keep reporting themselves as the leader (L5).
     */
    private LeaderVerdict evaluateWithoutTerm(LeaderClaim claim) {
        if (claim.leader().equals(leader)) {
            boolean concedes = conflict != null && conflict.claimant().equals(claim.reporter());
            return new LeaderVerdict(true, concedes ? withoutConflict() : this, "");
        }
        if (leader == null || leader.node().equals(claim.reporter()) || (conflict == null && !claim.isContested())) {
            return new LeaderVerdict(true, new LeaderRegister(0, null, claim.leader(), claim.at(), null), "");
        }
        if (claim.leader().incarnation().implicit()) {
            // Two nodes claim to lead, and this report would normally be refused. However, a legacy client reports a
            // new leader only once, and would never repeat a refused report. Accept the report, and record a conflict
            // between the new leader and the previous one.
            Instant conflictSince = conflict == null ? claim.at() : conflict.since();
            LeaderConflict swapped = new LeaderConflict(0, leader.node(), leader.node(), conflictSince);
            return new LeaderVerdict(true, new LeaderRegister(0, null, claim.leader(), claim.at(), swapped), "");
        }
        return new LeaderVerdict(
                false,
                conflict != null ? this : new LeaderRegister(0, null, leader, since, conflictWith(claim)),
                "node " + leader.node() + " keeps reporting itself as the leader; the cluster may have split");
    }

    private LeaderVerdict accept(LeaderClaim claim) {
        if (claim.leader().equals(leader) && claim.term() == term) {
            return new LeaderVerdict(true, this, "");
        }
        LeaderConflict retainedConflict = claim.term() == term ? conflict : null;
        return new LeaderVerdict(
                true,
                new LeaderRegister(claim.term(), claim.leader().node(), claim.leader(), claim.at(), retainedConflict),
                "");
    }

    private LeaderVerdict refuse(Object reportedTerm, String expected, @Nullable LeaderConflict newConflict) {
        LeaderRegister after =
                newConflict == null ? this : new LeaderRegister(term, elected, leader, since, newConflict);
        return new LeaderVerdict(
                false, after, "term: " + reportedTerm + " (expected: " + expected + electedNodeSuffix() + ")");
    }

    private @Nullable LeaderConflict conflictWith(LeaderClaim claim) {
        boolean isAlreadyRecorded = conflict != null
                && conflict.term() == term
                && conflict.claimant().equals(claim.leader().node());
        return isAlreadyRecorded
                ? conflict
                : new LeaderConflict(term, claim.leader().node(), claim.reporter(), claim.at());
    }

    private String electedNodeSuffix() {
        return elected == null ? "" : "; the current term was won by node " + elected;
    }
}
