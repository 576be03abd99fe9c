package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Session;
import java.util.Optional;

/**
 * Decides what a registration means for the bootstrap: whether the node receives the grant, confirms another node's
 * grant, proves that a cluster already exists, or is refused (B1, B3, B4, B7, B8, B10).
 *
 * @param after the bootstrap state after the registration
 */
record BootstrapDecision(Outcome outcome, Bootstrap after) {
    /**
     * The highest epoch that a namespace adopts from a node's {@code member_of_epoch}. JSON numbers are exact only up
     * to 2^53, so this leaves room for later epochs. Those may exceed the limit, and a member of the current epoch can
     * always register.
     */
    private static final long MAX_ADOPTED_EPOCH = 1L << 52;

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
        if (request.details().run() != null && request.memberOfEpoch() == 0) {
            requireRepeatable(request.policy(), state.bootstrap());
        }
        BootstrapDecision decision = state.bootstrap().confirmed()
                ? afterConfirmation(request, session, state)
                : beforeConfirmation(request, session, state);
        if (decision.after.excludes(request.newNode(session, decision.after.epoch()))) {
            requireAbleToWait(request, decision.after);
        }
        return decision;
    }

    /**
     * Refuses a named run in a namespace whose epochs end only by a reset. Each run needs its own epoch, so the nodes
     * of the next run would wait forever.
     */
    private static void requireRepeatable(BootstrapPolicy policy, Bootstrap current) {
        if (current.hasDisks()) {
            throw Refusal.RUN_CONFLICT.because("run: this namespace has a cluster with disks, so no other run can"
                    + " start; use a separate namespace with the bootstrap policy when-empty");
        }
        if (policy == BootstrapPolicy.ONCE) {
            throw Refusal.RUN_CONFLICT.because("run: this namespace's bootstrap policy is once, so no second run could"
                    + " start; ask its administrator to set bootstrap-policy to when-empty, or omit the run");
        }
    }

    /**
     * Checks a node whose run is not that of the current epoch. Only a new, joining node without a disk can wait for
     * the next epoch. Any other node is refused, because it would enter the other run's cluster.
     */
    private static void requireAbleToWait(RegisterNode request, Bootstrap current) {
        String situation = "run: epoch " + current.epoch() + " belongs to " + current.describeRun();
        if (request.memberOfEpoch() != 0) {
            // The node is a member, so its epoch has the same number as that of another run. This can happen after the
            // registry has lost its data. While the other run's grant is unconfirmed, the node is accepted, because a
            // returning member can still void that grant (B7).
            if (current.confirmed()) {
                throw Refusal.EPOCH_ENDED.because(
                        situation + "; leave the old cluster, and then register as a new node");
            }
        } else if (!request.role().isJoining() || request.hasDisk()) {
            throw Refusal.RUN_CONFLICT.because(situation + ", and a node with a disk or without the ready step cannot"
                    + " wait for another run; use a separate namespace, or reset the cluster after that run has ended");
        }
    }

    /** Only the policy when-empty grants the bootstrap again, and only if the confirmed cluster is gone (B4). */
    private static BootstrapDecision afterConfirmation(RegisterNode request, Session session, NamespaceState state) {
        boolean mayBootstrapAgain = request.policy() == BootstrapPolicy.WHEN_EMPTY
                && request.role() == NodeRole.JOINING
                && request.memberOfEpoch() == 0
                && isClusterGoneAfter(request, session, state);
        return mayBootstrapAgain ? grant(state.bootstrap().next(), session, request) : join(state.bootstrap());
    }

    /**
     * Returns whether the cluster would be gone once this session is registered. The registration is tried on a draft,
     * because the new session may itself replace the last live or expired member.
     */
    private static boolean isClusterGoneAfter(RegisterNode request, Session session, NamespaceState state) {
        Draft trial = new Draft(state);
        trial.register(request.newNode(session, state.bootstrap().epoch()), request.now());
        return trial.state().isClusterGone()
                && EpochWait.in(trial.state(), request.policy()).isEmpty();
    }

    private static BootstrapDecision beforeConfirmation(RegisterNode request, Session session, NamespaceState state) {
        Bootstrap current = state.bootstrap();
        Optional<Node> holder = Optional.ofNullable(current.bootstrapNode()).flatMap(state::live);
        boolean replacesHolder =
                holder.filter(node -> node.id().equals(session.node())).isPresent();
        boolean isHolderJoining = state.joiningBootstrapNode().isPresent();
        // When the session of a joining holder ends, its epoch ends with it (B3).
        Bootstrap remaining = replacesHolder && isHolderJoining ? current.next() : current;
        requireNotEnded(request.memberOfEpoch(), remaining);
        if (!request.role().isLeaderEligible()) {
            return join(remaining);
        }
        if (request.memberOfEpoch() != 0) {
            return new BootstrapDecision(
                    Outcome.ADOPT,
                    Bootstrap.adopted(request.memberOfEpoch(), request.details().run()));
        }
        if (holder.isEmpty() || replacesHolder) {
            return grant(current, session, request);
        }
        // If the holder of the grant uses the ready step, only its ready report confirms the grant. For any other
        // holder, this registration of a second node confirms it (B3).
        return join(isHolderJoining ? current : current.asConfirmed());
    }

    private static BootstrapDecision join(Bootstrap bootstrap) {
        return new BootstrapDecision(Outcome.JOIN, bootstrap);
    }

    private static BootstrapDecision grant(Bootstrap bootstrap, Session session, RegisterNode request) {
        return new BootstrapDecision(
                Outcome.GRANT, bootstrap.grantedTo(session, request.details().run()));
    }

    /** Refuses a member of any cluster other than the confirmed one, and a member of an epoch that has ended (B7). */
    static void checkEpoch(long memberOfEpoch, Bootstrap current) {
        checkRange(memberOfEpoch, current);
        requireNotEnded(memberOfEpoch, current);
        if (current.confirmed() && memberOfEpoch > current.epoch()) {
            throw Refusal.EPOCH_UNKNOWN.because("member_of_epoch: " + memberOfEpoch
                    + ", but the gateway has recorded another cluster, in epoch " + current.epoch()
                    + "; check that the node uses the right namespace, and that the gateway has not lost its data");
        }
    }

    static void checkRange(long memberOfEpoch, Bootstrap current) {
        long max = Math.max(MAX_ADOPTED_EPOCH, current.epoch());
        if (memberOfEpoch > max) {
            throw Refusal.BAD_FIELD.because("member_of_epoch: " + memberOfEpoch + " (expected: 0 to " + max + ")");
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
