package io.rollcall.server.registry;

/** The part that a session plays in its cluster. The names of the constants are stored, and must not change. */
public enum NodeRole {
    /** A leader-eligible node that has reported ready, or that does not use the ready step. */
    MEMBER,
    /** A leader-eligible node that has not reported ready yet (B3). */
    JOINING,
    /** A node that takes no part in the bootstrap and is never the leader (B8). */
    INELIGIBLE,
    /** A node that is not leader-eligible and has not reported ready yet. */
    JOINING_INELIGIBLE,
    /** A leader-eligible member that has reported that it temporarily cannot serve (B9). */
    UNREADY,
    /** A node that is not leader-eligible, and has reported that it temporarily cannot serve. */
    UNREADY_INELIGIBLE;

    public static NodeRole of(boolean isJoining, boolean isLeaderEligible) {
        if (isLeaderEligible) {
            return isJoining ? JOINING : MEMBER;
        }
        return isJoining ? JOINING_INELIGIBLE : INELIGIBLE;
    }

    public boolean isJoining() {
        return this == JOINING || this == JOINING_INELIGIBLE;
    }

    public boolean isLeaderEligible() {
        return isMember() || this == JOINING;
    }

    /**
     * Returns whether the node is a ready or unready member. While a member holds a lease, no waiting node can start
     * the next epoch (B4).
     */
    public boolean isMember() {
        return this == MEMBER || this == UNREADY;
    }

    public boolean isUnready() {
        return this == UNREADY || this == UNREADY_INELIGIBLE;
    }

    public NodeRole asUnready() {
        return isLeaderEligible() ? UNREADY : UNREADY_INELIGIBLE;
    }

    NodeRole asReady() {
        return of(false, isLeaderEligible());
    }
}
