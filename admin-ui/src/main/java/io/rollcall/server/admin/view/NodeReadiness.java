package io.rollcall.server.admin.view;

import java.util.Optional;

/**
 * Describes whether a node takes part in its cluster, and what it waits for.
 *
 * @param ready whether xDS and http_sd may offer the node. A failed node is not ready.
 * @param joining whether the node registered as joining and has not reported ready yet
 * @param waiting the step that the node has to complete next, or empty if there is none or the node has failed
 */
public record NodeReadiness(boolean ready, boolean joining, boolean leaderEligible, Optional<Wait> waiting) {
    public static final NodeReadiness READY_MEMBER = new NodeReadiness(true, false, true, Optional.empty());

    /**
     * @param label a short phrase, such as "waiting for bootstrap node 1"
     * @param advice states what happens next, or what an operator must do
     */
    public record Wait(Reason reason, String label, String advice) {}

    /** The JSON API uses the constant's name in lower case. */
    public enum Reason {
        CREATING_CLUSTER,
        BOOTSTRAP_PENDING,
        JOINING,
        UNREADY,
        SERVER_STOPPED,
        MEMBERS_SUSPECTED,
        NO_READY_MEMBER,
        EARLIER_EPOCH
    }
}
