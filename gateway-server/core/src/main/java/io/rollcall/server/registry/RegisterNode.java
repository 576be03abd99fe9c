package io.rollcall.server.registry;

import io.rollcall.server.base.config.LeaseTiming;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.error.RefusedException;
import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.BootstrapDecision.Outcome;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Registers a node, or handles the retry of a registration whose reply was lost. {@link BootstrapDecision} decides
 * whether the node receives the bootstrap grant, which is the permission to create the cluster.
 *
 * @param now the wall-clock time, for display
 */
public record RegisterNode(NodeId id, NodeDetails details, Intent intent, Settings settings, Instant now)
        implements Command<RegisterNode.Registration> {

    /**
     * How long a client should wait before retrying when a quota is exhausted. Capacity may become free in that time if
     * another node leaves or fails.
     */
    private static final Duration RETRY_WHEN_FULL = Duration.ofSeconds(10);

    /**
     * The session that the node asks for.
     *
     * @param incarnationNumber the incarnation (session id) chosen by the client, or 0 if the client sent none
     * @param memberOfEpoch the epoch of the cluster that the node already belongs to, or 0. Such a node never receives
     *     the bootstrap grant
     * @param hasDisk whether the node keeps its cluster's state on disk
     * @param isExclusive whether the registration is refused if the node has another active session, instead of
     *     replacing that session (S3)
     */
    public record Intent(
            long incarnationNumber, long memberOfEpoch, NodeRole role, boolean hasDisk, boolean isExclusive) {}

    /** The namespace's settings. A repeated registration keeps the timing that its session already has (T1). */
    public record Settings(NodeQuotas quotas, BootstrapPolicy policy, LeaseTiming timing) {}

    /**
     * @param isNew whether the registration started a new session, as opposed to updating an existing one
     * @param isBootstrapNode whether the node must bootstrap the cluster
     * @param state the namespace state immediately after this registration
     * @param isIncarnationOnly whether the registration changed nothing except the node's incarnation
     */
    public record Registration(
            boolean isNew, boolean isBootstrapNode, Node node, NamespaceState state, boolean isIncarnationOnly) {}

    @Override
    public ChangeCause cause() {
        return ChangeCause.REGISTRATION;
    }

    @Override
    public ChangeCause causeIn(NamespaceState before) {
        Node node = before.live(id).filter(this::isSameSession).orElse(null);
        if (node == null) {
            return cause();
        } else if (node.status() != NodeStatus.ACTIVE) {
            return ChangeCause.RESUMED_REGISTRATION;
        } else if (!node.details().address().equals(details.address())) {
            return ChangeCause.ADDRESS_CHANGE;
        }
        boolean isRoutine = node.epoch() == before.bootstrap().epoch()
                && node.details().explanation().equals(details.explanation());
        return isRoutine ? ChangeCause.METADATA_UPDATE : ChangeCause.REPEATED_REGISTRATION;
    }

    @Override
    public boolean isAlreadyAppliedTo(NamespaceState state) {
        return state.live(id)
                .filter(node -> isSameSession(node) && node.details().isRepeatedBy(details))
                .isPresent();
    }

    @Override
    public int estimatedBytes() {
        return details.estimatedBytes();
    }

    @Override
    public Map<String, Object> parameters() {
        Number incarnation = Incarnation.unsigned(intent.incarnationNumber());
        return Map.of("node", id.value(), "incarnation", incarnation, "member_of_epoch", intent.memberOfEpoch());
    }

    /**
     * Returns the command's parameters for the audit log, with two additions that the logged changes do not show:
     * whether the session already existed, and the node's explanation of why it is not ready.
     */
    @Override
    public Map<String, Object> parametersIn(NamespaceState before) {
        Map<String, Object> parameters = new HashMap<>(parameters());
        if (before.live(id).filter(this::isSameSession).isPresent()) {
            parameters.put("repeated", true);
        }
        String explanation = details.explanation();
        if (!explanation.isEmpty()) {
            parameters.put("explanation", explanation);
        }
        return parameters;
    }

    @Override
    public Registration decide(Draft draft) {
        NamespaceState before = draft.state();
        Optional<Node> existing = before.live(id);
        checkMetadataQuota(before, id, details, settings.quotas());
        Optional<Node> repeated = existing.filter(this::isSameSession);
        if (repeated.isEmpty()) {
            checkSessionNotEnded(before);
            checkNodeQuotas(before);
        } else if (repeated.get().role().isLeaderEligible() != intent.role().isLeaderEligible()) {
            throw Refusal.BAD_FIELD.because(
                    "leader_ineligible: cannot change during a session; register with a new incarnation");
        } else if (!Objects.equals(repeated.get().details().run(), details.run())) {
            throw Refusal.BAD_FIELD.because("run: cannot change during a session; register with a new incarnation");
        }
        BootstrapDecision.checkEpoch(intent.memberOfEpoch(), settings.policy(), before);
        if (intent.isExclusive() && repeated.isEmpty()) {
            existing.ifPresent(other -> checkReplaceable(other, before));
        }
        // A registration of an existing session is only a retry if the epoch is still the same. After the epoch has
        // changed, it must be handled like a first registration, which moves the session into the new epoch (B5). If it
        // were treated as a retry, the client would see the new epoch in the reply, and would wrongly conclude that it
        // had registered in it.
        if (repeated.isPresent() && repeated.get().epoch() == before.bootstrap().epoch()) {
            return handleRetry(draft, repeated.get());
        }
        Session session = repeated.map(Node::session).orElseGet(() -> new Session(id, incarnation(before)));
        BootstrapDecision decision = BootstrapDecision.of(this, session, before);
        long epoch = decision.after().epoch();
        Instant joinedAt = repeated.or(() -> existing.filter(node -> isStillJoining(node, before)))
                .map(Node::joinedAt)
                .orElse(now);
        LeaseTiming kept = repeated.map(Node::timing).orElse(settings.timing());
        apply(
                draft,
                decision,
                new Node(session, details, NodeStatus.ACTIVE, now, epoch, joinedAt, 0, intent.role(), kept));
        boolean isIncarnationOnly = draft.entries().size() == 1
                && existing.filter(this::isUnchanged).isPresent();
        return registered(draft, repeated.isEmpty(), decision.outcome() == Outcome.GRANT, isIncarnationOnly);
    }

    private void apply(Draft draft, BootstrapDecision decision, Node node) {
        Bootstrap before = draft.state().bootstrap();
        if (decision.after().epoch() > before.epoch()) {
            draft.removeLegacyNodes(now);
        }
        draft.register(node, now);
        draft.set(
                decision.after()
                        .withMember(intent.hasDisk()
                                && intent.memberOfEpoch() != 0
                                && intent.role().isLeaderEligible()),
                now);
        recordListedMembers(draft, decision.outcome() == Outcome.ADOPT);
        if (decision.outcome() == Outcome.ADOPT && !before.confirmed()) {
            // The registering node is a member of an existing cluster that the registry did not know. If another node
            // holds an unconfirmed grant, that grant is now void, but its holder may already have created a second
            // cluster. The epoch number may stay the same, so the holder would not notice by itself. End the holder's
            // session to notify it. Do this last, because a command can be split into several commits, and the end of
            // the session must not be committed before the new bootstrap state.
            Optional.ofNullable(before.bootstrapNode())
                    .flatMap(draft.state()::live)
                    .filter(holder -> !holder.id().equals(id))
                    .ifPresent(holder -> draft.reset(holder, now));
        }
        if (decision.outcome() == Outcome.GRANT && !intent.role().isJoining()) {
            // A node that does not use the ready step may be a legacy client, which expects the bootstrap node to be
            // the first leader. Record the node as the leader without waiting for a leader report (B6).
            draft.set(draft.state().leader().withBootstrapNode(node.session(), now));
        }
    }

    private Registration handleRetry(Draft draft, Node node) {
        Node active = node.status() == NodeStatus.ACTIVE ? node : node.with(NodeStatus.ACTIVE, now);
        Node updated = node.details().isRepeatedBy(details) ? active : active.with(details);
        if (!updated.equals(node)) {
            draft.put(updated);
            recordListedMembers(draft, false);
        }
        return registered(draft, false, intent.memberOfEpoch() == 0 && mayHaveMissedGrant(node, draft.state()), false);
    }

    /**
     * Returns whether the session holds the grant, and may have lost the reply to its first registration (B1).
     *
     * <p>Without an incarnation, the registration may instead come from a restarted process. If the cluster exists, that
     * process must join it. The grant is therefore not repeated once it is known to have arrived, or is no longer needed.
     */
    private static boolean mayHaveMissedGrant(Node node, NamespaceState state) {
        Bootstrap bootstrap = state.bootstrap();
        boolean isUsed = bootstrap.precautions().isGrantReceived()
                || state.leaderNode()
                        .filter(leader -> !leader.id().equals(node.id()))
                        .isPresent();
        return node.session().equals(bootstrap.bootstrapNode())
                && !(node.isLegacy() && bootstrap.confirmed() && isUsed);
    }

    private void recordListedMembers(Draft draft, boolean isAdoption) {
        draft.set(ListedMembers.afterRegistration(draft.state().bootstrap(), id, details, isAdoption), now);
    }

    private boolean isSameSession(Node node) {
        return node.session().incarnation().matches(intent.incarnationNumber());
    }

    /**
     * Returns whether this registration only moves a joining node into the current epoch, for which its client begins a
     * new session (B5). The node must not look as if it had been restarted (H4).
     */
    private boolean isStillJoining(Node node, NamespaceState state) {
        return node.role().isJoining()
                && node.epoch() < state.bootstrap().epoch()
                && Objects.equals(node.details().process(), details.process());
    }

    private boolean isUnchanged(Node node) {
        return node.status() == NodeStatus.ACTIVE
                && node.details().isRepeatedBy(details)
                && node.role() == intent.role();
    }

    private Registration registered(Draft draft, boolean isNew, boolean isBootstrapNode, boolean isIncarnationOnly) {
        return new Registration(
                isNew, isBootstrapNode, draft.state().node(id).orElseThrow(), draft.state(), isIncarnationOnly);
    }

    private void checkSessionNotEnded(NamespaceState state) {
        if (intent.incarnationNumber() == 0) {
            return;
        }
        state.endedSessions().of(id, intent.incarnationNumber()).ifPresent(reason -> {
            throw Refusal.SESSION_ENDED.because("incarnation: this session has ended ("
                    + reason.name().toLowerCase(Locale.ROOT) + "); register with a new incarnation");
        });
    }

    /**
     * Refuses an exclusive registration (one that must not replace a running process) if the node ID has an active
     * session. The exception is a session of an earlier epoch, which may belong to the caller itself: after the epoch
     * has changed, a running process registers again and replaces its own session (B5).
     */
    private void checkReplaceable(Node other, NamespaceState state) {
        if (other.status() == NodeStatus.ACTIVE
                && other.epoch() == state.bootstrap().epoch()) {
            throw Refusal.NODE_ID_IN_USE.because("node " + id + " has an active session at "
                    + other.details().host());
        }
    }

    private void checkNodeQuotas(NamespaceState state) {
        if (state.live(id).isPresent()) {
            return; // The node is already registered, so this registration does not count against the node
            // quotas.
        }
        if (state.liveCount() >= settings.quotas().nodes()) {
            throw quotaExceeded(
                    Refusal.TOO_MANY_NODES,
                    "this namespace has reached its quota of live nodes (live: " + state.liveCount() + ", quota: "
                            + settings.quotas().nodes()
                            + "); deregister unused nodes, or ask the administrator to raise quota-nodes");
        }
        int idsUsed = state.endedSessions().byNode().size();
        if (idsUsed >= settings.quotas().nodeIds()
                && state.endedSessions().of(id).isEmpty()) {
            throw quotaExceeded(
                    Refusal.TOO_MANY_NODE_IDS,
                    "node_id: this namespace has already used " + idsUsed
                            + " distinct node ids, and quota-node-ids allows no more; register with a previously used id");
        }
    }

    static void checkMetadataQuota(NamespaceState state, NodeId id, NodeDetails details, NodeQuotas quotas) {
        int before = state.node(id).map(node -> node.details().bytes()).orElse(0);
        int after = details.bytes();
        long total = state.detailBytes() - before + after;
        if (after > before && total > quotas.metadataBytes()) {
            throw quotaExceeded(
                    Refusal.TOO_MUCH_METADATA,
                    "metadata: the namespace's metadata, capabilities and addresses would total " + total
                            + " bytes, which exceeds quota-metadata (" + quotas.metadataBytes()
                            + " bytes)");
        }
    }

    private static RefusedException quotaExceeded(Refusal refusal, String message) {
        return refusal.because(message).retryAfter(RETRY_WHEN_FULL);
    }

    private Incarnation incarnation(NamespaceState state) {
        // If the client sent no incarnation, use the next revision as the incarnation number, because revisions are
        // unique within the namespace.
        return intent.incarnationNumber() == 0
                ? new Incarnation(state.revision() + 1, true)
                : new Incarnation(intent.incarnationNumber(), false);
    }

    /** Returns the node that this request would register in a new session. */
    Node newNode(Session session, long epoch) {
        return new Node(session, details, NodeStatus.ACTIVE, now, epoch, now, 0, intent.role(), settings.timing());
    }
}
