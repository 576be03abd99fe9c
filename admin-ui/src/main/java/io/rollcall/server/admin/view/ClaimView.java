package io.rollcall.server.admin.view;

import java.time.Instant;

/**
 * A node's report of which node is the leader.
 *
 * @param leaderId the id of the reported leader
 * @param term the reported term, or 0 if the report had none
 * @param matchesRegistry whether the report matches the leader and term that the gateway currently has recorded
 * @param refusal the error that the node received if the report was refused, or empty if the report was accepted
 * @param superseded whether the node reported itself as the leader without a term, and another node has since become
 *     the leader. A former leader in such a cluster simply stops reporting, so its last report does not mean that it
 *     disputes the new leader.
 */
public record ClaimView(
        int leaderId, long term, Instant at, boolean matchesRegistry, String refusal, boolean superseded) {}
