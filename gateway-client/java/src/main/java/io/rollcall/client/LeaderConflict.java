package io.rollcall.client;

/**
 * A sign that the cluster may have split. Either two nodes were reported as the leader for the same term (L2), or the
 * cluster has no terms and two nodes each keep reporting themselves as the leader (L5).
 *
 * @param term the term of both reports, or 0 if they have none
 * @param leaderId the node that was recorded as leader first, and that remains the recorded leader
 * @param claimantId the second node that was reported as leader. The gateway refused that report.
 * @param reportedBy the node that sent the refused report
 */
public record LeaderConflict(long term, int leaderId, int claimantId, int reportedBy) {}
