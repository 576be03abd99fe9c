package io.rollcall.server.registry;

import io.rollcall.server.error.Refusal;
import io.rollcall.server.namespace.Session;
import java.util.Optional;

/**
 * Decides what a registration means for the bootstrap: whether the node receives the grant, confirms another node's
 * grant, proves that a cluster already exists, or is refused (B1, B3, B4, B7, B8).
 *
 * @param after the bootstrap state after the registration
 */
record BootstrapDecision(Outcome outcome, Bootstrap after) {
    enum Outcome {
        /** The node joins the current cluster, or waits for it. */
        JOIN,
        /** The node must create the cluster. */
        GRANT,
        /** The registry has no confirmed bootstrap, and adopts the cluster that the node belongs to. */
        ADOPT
    }

    /** Returns the decision for a session that is new in this epoch. Call {@link #checkEpoch} first. */
    static BootstrapDecision of(RegisterNode request, Session session, NamespaceState state) {
        Bootstrap current = state.bootstrap();
        boolean isEligible = request.role().isLeaderEligible();
        boolean canReceiveGrant = isEligible && request.memberOfEpoch() == 0;
        if (current.confirmed()) {
            boolean mayBootstrapAgain = request.policy() == BootstrapPolicy.WHEN_EMPTY
                    && canReceiveGrant
                    && request.role().isJoining()
                    && state.withoutSessionOf(session.node()).isClusterGone();
            return mayBootstrapAgain ? grant(current.next(), session) : new BootstrapDecision(Outcome.JOIN, current);
        }
        Optional<Node> holder = Optional.ofNullable(current.bootstrapNode()).flatMap(state::live);
        boolean replacesHolder =
                holder.filter(node -> node.id().equals(session.node())).isPresent();
        if (canReceiveGrant && (holder.isEmpty() || replacesHolder)) {
            return grant(current, session);
        }
        boolean isHolderJoining = state.joiningBootstrapNode().isPresent();
        if (replacesHolder && isHolderJoining) {
            // The session of a joining holder ends, and its epoch ends with it.
            requireNotEnded(request.memberOfEpoch(), current.next());
            if (!isEligible) {
                return new BootstrapDecision(Outcome.JOIN, current.next());
            }
        }
        if (isEligible && !canReceiveGrant) {
            return new BootstrapDecision(Outcome.ADOPT, Bootstrap.adopted(request.memberOfEpoch()));
        }
        return new BootstrapDecision(Outcome.JOIN, isEligible && !isHolderJoining ? current.asConfirmed() : current);
    }

    private static BootstrapDecision grant(Bootstrap bootstrap, Session session) {
        return new BootstrapDecision(Outcome.GRANT, bootstrap.grantedTo(session));
    }

    /** Refuses a member of any cluster other than the confirmed one, and a member of an epoch that has ended (B7). */
    static void checkEpoch(long memberOfEpoch, Bootstrap current) {
        requireNotEnded(memberOfEpoch, current);
        if (current.confirmed() && memberOfEpoch > current.epoch()) {
            throw Refusal.EPOCH_UNKNOWN.because("member_of_epoch: " + memberOfEpoch
                    + ", but the gateway has recorded another cluster, in epoch " + current.epoch()
                    + "; check that the node uses the right namespace, and that the gateway has not lost its data");
        }
    }

    private static void requireNotEnded(long memberOfEpoch, Bootstrap current) {
        if (memberOfEpoch != 0 && memberOfEpoch < current.epoch()) {
            throw Refusal.EPOCH_ENDED.because("member_of_epoch: epoch " + memberOfEpoch
                    + " has ended (current epoch: " + current.epoch()
                    + "); leave the old cluster, and then register as a new node");
        }
    }
}
