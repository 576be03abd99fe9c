package io.rollcall.server.registry;

import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Decides what a registration means for the bootstrap: whether the node receives the grant, confirms another node's
 * grant, proves that a cluster already exists, or is refused (B1, B3, B4, B7, B8, B10, B11).
 *
 * @param after the bootstrap state after the registration
 */
record BootstrapDecision(Outcome outcome, Bootstrap after) {
    /**
     * The highest epoch that the registry accepts from a member of a cluster that the registry does not know yet. Such
     * a member presents its epoch in {@code member_of_epoch}, and the registry adopts that number as the current epoch.
     *
     * <p>Epochs appear in JSON, whose numbers are exact only up to 2^53, so this limit leaves room for the epochs that
     * follow. If a namespace's epoch later grows beyond the limit, its members can still register.
     */
    private static final long MAX_ADOPTED_EPOCH = 1L << 52;

    /** Keeps nodes that wait after a restore from filling the audit log with their refusals. */
    private static final Duration RETRY_AFTER_RESTORE = Duration.ofSeconds(1);

    enum Outcome {
        /** The node joins the current cluster, or waits for it. */
        JOIN,
        /** The node must create the cluster. */
        GRANT,
        /**
         * The node is a member of a cluster that the registry does not know. The registry therefore records the node's
         * cluster as the current one.
         */
        ADOPT
    }

    /** Returns the decision for a session's first registration in the current epoch. Call {@link #checkEpoch} first. */
    static BootstrapDecision of(RegisterNode request, Session session, NamespaceState state) {
        if (request.details().run() != null && request.intent().memberOfEpoch() == 0) {
            requireRepeatable(request.settings().policy(), state.bootstrap());
        }
        Bootstrap current = state.bootstrap();
        if (current.confirmed() && request.intent().memberOfEpoch() > current.epoch()) {
            // The confirmed epoch comes from a backup or a snapshot, and has ended since (B7, B11).
            return request.intent().role().isLeaderEligible() ? adopt(current, request) : join(current);
        }
        BootstrapDecision decision = current.confirmed()
                ? afterConfirmation(request, session, state)
                : beforeConfirmation(request, session, state);
        if (decision.after.excludes(request.newNode(session, decision.after.epoch()))) {
            requireAbleToWait(request, decision.after);
        }
        return decision;
    }

    /**
     * Refuses a node that names a run, if only an operator's reset can end an epoch in this namespace. That is the case
     * if the cluster has disks, or if the policy is {@code once}. Each run needs its own epoch, so the nodes of the
     * next run would wait forever.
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
     * Checks a node that names a different run than the one that is using the current epoch. The node has to wait for
     * the next epoch, which only a new, joining node without a disk can do. Any other node is refused, because it would
     * otherwise enter the cluster of the wrong run. The one exception is a returning member, which is accepted while
     * the other run's bootstrap is unconfirmed.
     */
    private static void requireAbleToWait(RegisterNode request, Bootstrap current) {
        String situation = "run: epoch " + current.epoch() + " belongs to " + current.describeRun();
        if (request.intent().memberOfEpoch() != 0) {
            // The node is already a member of a cluster, but the registry has given that cluster's epoch number to a
            // different run. This can happen after the registry has lost its data. If the other run has confirmed its
            // bootstrap, the node is refused. Otherwise it is accepted, because a returning member takes precedence
            // over an unconfirmed grant (B7).
            if (current.confirmed()) {
                throw Refusal.EPOCH_ENDED.because(
                        situation + "; leave the old cluster, and then register as a new node");
            }
        } else if (!request.intent().role().isJoining() || request.intent().hasDisk()) {
            throw Refusal.RUN_CONFLICT.because(situation + ", and a node with a disk or without the ready step cannot"
                    + " wait for another run; use a separate namespace, or reset the cluster after that run has ended");
        }
    }

    /**
     * Decides a registration in an epoch whose bootstrap is already confirmed. The node normally joins. It receives a
     * new grant only if the policy is when-empty and the confirmed cluster is gone (B4).
     */
    private static BootstrapDecision afterConfirmation(RegisterNode request, Session session, NamespaceState state) {
        boolean mayBootstrapAgain = request.settings().policy() == BootstrapPolicy.WHEN_EMPTY
                && request.intent().role() == NodeRole.JOINING
                && request.intent().memberOfEpoch() == 0
                && isClusterGoneAfter(request, session, state);
        return mayBootstrapAgain ? grant(state.bootstrap().next(), session, request) : join(state.bootstrap());
    }

    /**
     * Returns whether no member of the current cluster would be left after this registration. The new session may
     * replace the last member, if that member has the same node ID. This method therefore applies the registration to a
     * temporary copy of the state, and examines the result.
     */
    private static boolean isClusterGoneAfter(RegisterNode request, Session session, NamespaceState state) {
        Draft trial = new Draft(state);
        trial.register(request.newNode(session, state.bootstrap().epoch()), request.now());
        return trial.state().isClusterGone()
                && EpochWait.in(trial.state(), request.settings().policy()).isEmpty();
    }

    private static BootstrapDecision beforeConfirmation(RegisterNode request, Session session, NamespaceState state) {
        Bootstrap current = state.bootstrap();
        Optional<Node> holder = Optional.ofNullable(current.bootstrapNode()).flatMap(state::live);
        boolean replacesHolder =
                holder.filter(node -> node.id().equals(session.node())).isPresent();
        boolean isHolderJoining = state.joiningBootstrapNode().isPresent();
        // The registering node may have the same ID as the holder of the grant, and then replaces the holder's session.
        // If that session has not reported ready yet, its bootstrap has failed, and the next epoch begins (B3).
        Bootstrap remaining = replacesHolder && isHolderJoining ? current.next() : current;
        requireNotEnded(request.intent().memberOfEpoch(), remaining);
        if (!request.intent().role().isLeaderEligible()) {
            return join(remaining);
        }
        if (request.intent().memberOfEpoch() != 0) {
            return adopt(current, request);
        }
        if (holder.isEmpty() || replacesHolder) {
            requireNoUnknownCluster(current, request.now());
            return grant(current, session, request);
        }
        // If the holder of the grant uses the ready step, only its ready report confirms the grant. For any other
        // holder, this registration of a second node confirms it (B3).
        return join(isHolderJoining ? current : current.asConfirmed());
    }

    /**
     * Refuses a node that would get the grant although the namespace may have a cluster that its backup does not show.
     * The node cannot wait as a registered one, because a client expects a grant only in the reply to its registration.
     */
    private static void requireNoUnknownCluster(Bootstrap current, Instant now) {
        current.restored().filter(Restored::preventsGrant).ifPresent(restored -> {
            throw Refusal.AWAITING_MEMBERS
                    .because("no node may bootstrap yet, because the namespace is waiting for "
                            + restored.waitingFor()
                            + restored.describeEnd(now)
                            + "; if it has no running cluster, run 'rollcall cluster reset NAMESPACE --force --reason"
                            + " TEXT' with admin.json, or use the console")
                    .retryAfter(RETRY_AFTER_RESTORE);
        });
    }

    private static BootstrapDecision adopt(Bootstrap current, RegisterNode member) {
        return new BootstrapDecision(
                Outcome.ADOPT,
                current.adopted(
                        member.intent().memberOfEpoch(), member.details().run()));
    }

    private static BootstrapDecision join(Bootstrap bootstrap) {
        return new BootstrapDecision(Outcome.JOIN, bootstrap);
    }

    private static BootstrapDecision grant(Bootstrap bootstrap, Session session, RegisterNode request) {
        return new BootstrapDecision(
                Outcome.GRANT, bootstrap.grantedTo(session, request.details().run()));
    }

    /**
     * Checks the epoch that a registering member presents (B7). Refuses the member if its epoch has ended, or if its
     * epoch is higher than the current one and cannot be adopted.
     */
    static void checkEpoch(long memberOfEpoch, BootstrapPolicy policy, NamespaceState state) {
        Bootstrap current = state.bootstrap();
        checkRange(memberOfEpoch, current);
        requireNotEnded(memberOfEpoch, current);
        if (memberOfEpoch > current.epoch() && !mayAdoptLaterEpoch(policy, state)) {
            throw Refusal.EPOCH_UNKNOWN.because("member_of_epoch: " + memberOfEpoch
                    + ", but the gateway has recorded another cluster, in epoch " + current.epoch()
                    + "; check that the node uses the right namespace, and that the gateway has not lost its data");
        }
    }

    /** Where a new node could end the recorded epoch, a member of a later one can too, and takes precedence. */
    private static boolean mayAdoptLaterEpoch(BootstrapPolicy policy, NamespaceState state) {
        return state.expectsLaterEpoch() || (!state.bootstrap().needsReset(policy) && state.isClusterGone());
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
