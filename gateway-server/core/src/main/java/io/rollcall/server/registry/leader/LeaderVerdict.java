package io.rollcall.server.registry.leader;

/**
 * The result of evaluating a leader claim, which is a node's report of which node is the leader.
 *
 * @param after the leader state after the claim; the same instance as before if the claim changed nothing
 * @param message the reason why the claim was refused, or empty if it was accepted
 */
public record LeaderVerdict(boolean accepted, LeaderRegister after, String message) {}
