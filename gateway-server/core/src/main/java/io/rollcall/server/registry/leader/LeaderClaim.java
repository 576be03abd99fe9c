package io.rollcall.server.registry.leader;

import static com.google.common.base.Preconditions.checkArgument;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;

/**
 * A node's report of which node is the current leader, also called a claim. The report is evaluated only if
 * both the reporting node and the reported leader have live sessions.
 *
 * @param reporter the node that sent the report
 * @param leader the reported leader
 * @param term the Raft term of the election, 1 or more, or 0 if the report has no term (legacy clients send none)
 * @param at the time of the report
 * @param isContested whether the node that this report names and the registry's current leader both keep reporting
 *     themselves as the leader, in a cluster without terms (L5)
 */
public record LeaderClaim(NodeId reporter, Session leader, long term, Instant at, boolean isContested) {

    public LeaderClaim {
        checkArgument(term >= 0, "term: %s (expected: 1 or more, or 0 for none)", term);
    }

    boolean isSelfReported() {
        return reporter.equals(leader.node());
    }
}
