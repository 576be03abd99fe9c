package io.rollcall.cli.supervisor;

import java.util.Optional;

/**
 * Chooses the role of a node that does not hold the bootstrap grant. Performs no I/O.
 *
 * @param isMember whether the node has been ready, or has created a cluster that is confirmed
 * @param wasBlocked whether the node has offered its position or seen a conflict since it was last ready. Its old peers
 *     may then be about to recover, or belong to another cluster, so the server must not return to them by itself.
 * @param needsRunningCluster whether the server can start only through a {@link Recovery} while no member is ready
 */
record StartRule(boolean hasData, boolean isMember, boolean wasBlocked, boolean needsRunningCluster) {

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
        return hasData && isMember && !wasBlocked;
    }
}
