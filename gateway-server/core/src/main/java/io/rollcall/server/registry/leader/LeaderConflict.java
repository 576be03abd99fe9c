package io.rollcall.server.registry.leader;

import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;

/**
 * Records that two nodes were reported as leader for the same term (L2). The first node remains the leader, and
 * operators are alerted. In a cluster without terms, {@code term} is 0, and a conflict means that both nodes keep
 * reporting themselves as the leader (L5).
 *
 * @param claimant the second node that was reported as leader. The report that named this node was refused
 * @param reporter the node that reported the claimant as leader
 * @param since the time at which the claimant was first reported in this term
 */
public record LeaderConflict(long term, NodeId claimant, NodeId reporter, Instant since) {}
