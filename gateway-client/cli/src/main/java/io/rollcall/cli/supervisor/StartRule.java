package io.rollcall.cli.supervisor;

import java.util.Optional;

/**
 * Chooses the role of a node that does not hold the bootstrap grant. Performs no I/O.
 *
 * @param isMember whether the node has been ready, or has created a cluster that is confirmed
 * @param hasOffered whether the node has offered its position since it was last ready. Another node may then be about to
 *     recover, so the server must not restore its old quorum.
 * @param needsRunningCluster whether the server can start only through a {@link Recovery} while no member is ready
 */
record StartRule(boolean hasData, boolean isMember, boolean hasOffered, boolean needsRunningCluster) {

    /** Returns empty if the node must wait for the gateway. */
    Optional<Role> withoutGateway() {
        return mayRestart() ? Optional.of(Role.RESTART) : Optional.empty();
    }

    /** Returns empty if the node must wait for a ready member, or win a recovery. */
    Optional<Role> withGateway(boolean hasReadyMember) {
        // Even a node that has never been ready may be a voter, without which no member can become ready.
        if (hasReadyMember || (hasData && !needsRunningCluster)) {
            return Optional.of(mayRestart() ? Role.RESTART : Role.JOIN);
        }
        return Optional.empty();
    }

    private boolean mayRestart() {
        return hasData && isMember && !hasOffered;
    }
}
