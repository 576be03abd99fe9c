package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Incarnation;
import org.jspecify.annotations.Nullable;

/**
 * Records how a session ended, so that the session cannot be revived (T2). To save memory, only a node's latest record
 * keeps all components. Its older records keep just the incarnation and the reason.
 *
 * @param expiredMember a member with this node ID whose session has ended, but whose process may still be running, or
 *     null. A waiting node must probe that member before it may create a new cluster (B4). The value can be carried
 *     over from the node's previous record, so it may describe an earlier session than this record does.
 * @param departure how the end of the session affects the cluster's health, or null if it has no effect
 * @param hasBeenMember whether this session or any earlier one of the same node ID was a member, in any epoch (S4)
 */
public record SessionEnd(
        Incarnation incarnation,
        Reason reason,
        @Nullable ExpiredMember expiredMember,
        @Nullable Departure departure,
        boolean hasBeenMember) {

    public SessionEnd(Incarnation incarnation, Reason reason) {
        this(incarnation, reason, null, null, false);
    }

    SessionEnd withMember(@Nullable ExpiredMember member) {
        return new SessionEnd(incarnation, reason, member, departure, hasBeenMember);
    }

    SessionEnd with(@Nullable Departure newDeparture) {
        return new SessionEnd(incarnation, reason, expiredMember, newDeparture, hasBeenMember);
    }

    /**
     * The reason why a session ended. Each value maps to the protocol's constant {@code SESSION_END_<name>}, except
     * that clients see a revocation as a removal.
     */
    public enum Reason {
        /** The node registered again with a new session. */
        REPLACED,
        /** The session's lease expired, or another node found that its process had been killed. */
        EXPIRED,
        /** The node deregistered, reported a failure or its exit, or an operator evicted it. */
        REMOVED,
        /** An operator took away the node's access. */
        REVOKED,
        /**
         * The gateway ended the session because the node's cluster is no longer the current one. This happens in three
         * cases:
         *
         * <ul>
         *   <li>The node is a legacy client, and its epoch has ended.
         *   <li>The node is a member, and another node is recovering the cluster in a new epoch.
         *   <li>The node held the bootstrap grant, but lost it because a member of an existing cluster returned.
         * </ul>
         */
        RESET;

        /** Returns whether the node or an operator ended the session on purpose, without starting another. */
        public boolean isRemoval() {
            return this == REMOVED || this == REVOKED;
        }
    }
}
