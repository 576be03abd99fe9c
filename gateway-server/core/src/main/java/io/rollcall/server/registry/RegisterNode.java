package io.rollcall.server.registry;

import io.rollcall.server.error.Refusal;
import io.rollcall.server.error.RefusedException;
import io.rollcall.server.namespace.Incarnation;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Registers a node, or handles the retry of a registration whose reply was lost. Also decides which node receives the
 * bootstrap grant, which is the permission to create the cluster (B1, B3, B4).
 *
 * @param incarnationNumber the incarnation (session id) chosen by the client, or 0 if the client sent none
 * @param memberOfEpoch the bootstrap epoch of the cluster that the node already belongs to, or 0 if there is no such
 *     cluster. A node that already belongs to a cluster never receives the bootstrap grant
 * @param quotas the namespace's quotas
 * @param now the wall-clock time, for display
 */
public record RegisterNode(
        NodeId id, NodeDetails details, long incarnationNumber, long memberOfEpoch, NodeQuotas quotas, Instant now)
        implements Command<RegisterNode.Registration> {

    /**
     * How long a client should wait before retrying when a quota is exhausted. Capacity may become free in that time if
     * another node leaves or fails.
     */
    private static final Duration RETRY_WHEN_FULL = Duration.ofSeconds(10);

    /**
     * @param isNew whether the registration started a new session, as opposed to updating an existing one
     * @param isBootstrapNode whether the node must bootstrap the cluster
     * @param state the namespace state immediately after this registration
     * @param isIncarnationOnly whether the registration changed nothing except the node's incarnation
     */
    public record Registration(
            boolean isNew, boolean isBootstrapNode, Node node, NamespaceState state, boolean isIncarnationOnly) {}

    @Override
    public String name() {
        return "RegisterNode";
    }

    @Override
    public boolean isRepeatedIn(NamespaceState state) {
        return state.live(id).filter(this::isSameSession).isPresent();
    }

    @Override
    public int estimatedBytes() {
        return details.estimatedBytes();
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of(
                "node",
                id.value(),
                "incarnation",
                Incarnation.unsigned(incarnationNumber),
                "member_of_epoch",
                memberOfEpoch);
    }

    @Override
    public Registration decide(Draft draft) {
        NamespaceState before = draft.state();
        Optional<Node> existing = before.live(id);
        checkMetadataQuota(before);
        Optional<Node> repeated = existing.filter(this::isSameSession);
        if (repeated.isPresent()) {
            return handleRetry(draft, repeated.get());
        }
        checkSessionNotEnded(before);
        checkNodeQuotas(before);
        Session session = new Session(id, incarnation(before));
        Bootstrap bootstrap = before.bootstrap();
        boolean isBootstrapNode = memberOfEpoch == 0 && canReceiveGrant(bootstrap, before);
        Bootstrap after = isBootstrapNode ? bootstrap.grantedTo(session) : afterJoin(bootstrap);

        Node node = new Node(session, details, NodeStatus.ACTIVE, now, after.epoch(), now, 0);
        if (existing.isPresent()) {
            draft.put(node, new SessionEnd(existing.get().session().incarnation(), SessionEnd.Reason.REPLACED));
            draft.vacateLeaderOf(existing.get(), now);
        } else {
            draft.put(node);
        }
        draft.set(after);
        if (isBootstrapNode) {
            draft.set(draft.state().leader().withBootstrapNode(session, now));
        }
        boolean isIncarnationOnly = draft.entries().size() == 1
                && existing.filter(this::isUnchanged).isPresent();
        return registered(draft, true, isBootstrapNode, isIncarnationOnly);
    }

    private Registration handleRetry(Draft draft, Node node) {
        Instant activeSince = node.status() == NodeStatus.ACTIVE ? node.statusSince() : now;
        Node updated = new Node(
                node.session(),
                details,
                NodeStatus.ACTIVE,
                activeSince,
                node.epoch(),
                node.joinedAt(),
                node.revision());
        if (!updated.equals(node)) {
            draft.put(updated);
        }
        // If this session holds the bootstrap grant, repeat the grant in this reply, because the reply to the session's
        // first registration may have been lost (B1). Do so even if the bootstrap has been confirmed since then.
        boolean isBootstrapNode = memberOfEpoch == 0
                && node.session().equals(draft.state().bootstrap().bootstrapNode());
        return registered(draft, false, isBootstrapNode, false);
    }

    private boolean isSameSession(Node node) {
        return node.session().incarnation().matches(incarnationNumber);
    }

    private boolean isUnchanged(Node node) {
        return node.status() == NodeStatus.ACTIVE && node.details().equals(details);
    }

    private Registration registered(Draft draft, boolean isNew, boolean isBootstrapNode, boolean isIncarnationOnly) {
        return new Registration(
                isNew, isBootstrapNode, draft.state().node(id).orElseThrow(), draft.state(), isIncarnationOnly);
    }

    private void checkSessionNotEnded(NamespaceState state) {
        if (incarnationNumber == 0) {
            return;
        }
        state.endedSessions().of(id, incarnationNumber).ifPresent(reason -> {
            throw Refusal.SESSION_ENDED.because("incarnation: this session has ended ("
                    + reason.name().toLowerCase(Locale.ROOT) + "); register with a new incarnation");
        });
    }

    private void checkNodeQuotas(NamespaceState state) {
        if (state.live(id).isPresent()) {
            return; // The node is already registered, so this registration does not count against the node quotas.
        }
        if (state.liveCount() >= quotas.nodes()) {
            throw quotaExceeded(
                    Refusal.TOO_MANY_NODES,
                    "this namespace has reached its quota of live nodes (live: " + state.liveCount() + ", quota: "
                            + quotas.nodes()
                            + "); deregister unused nodes, or ask the administrator to raise quota-nodes");
        }
        int idsUsed = state.endedSessions().byNode().size();
        if (idsUsed >= quotas.nodeIds() && state.endedSessions().of(id).isEmpty()) {
            throw quotaExceeded(
                    Refusal.TOO_MANY_NODE_IDS,
                    "node_id: this namespace has already used " + idsUsed
                            + " distinct node ids, and quota-node-ids allows no more; register with a previously used id");
        }
    }

    private void checkMetadataQuota(NamespaceState state) {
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
        return incarnationNumber == 0
                ? new Incarnation(state.revision() + 1, true)
                : new Incarnation(incarnationNumber, false);
    }

    /**
     * Returns whether this node may receive the bootstrap grant. A confirmed grant is never reassigned. An unconfirmed
     * grant is available if it has no holder, if the holder is this node's previous session, or if the holder's session
     * has ended.
     */
    private boolean canReceiveGrant(Bootstrap bootstrap, NamespaceState state) {
        if (bootstrap.confirmed()) {
            return false;
        }
        Session bootstrapNode = bootstrap.bootstrapNode();
        return bootstrapNode == null
                || bootstrapNode.node().equals(id)
                || state.live(bootstrapNode).isEmpty();
    }

    /**
     * Returns the bootstrap state after this node registers without receiving the grant. If another node holds the
     * grant, this registration confirms the bootstrap. If no other node holds the grant, the result depends on whether
     * this node reports that it already belongs to a cluster. If that cluster's epoch is at least the current epoch,
     * the cluster is recorded as already bootstrapped.
     */
    private Bootstrap afterJoin(Bootstrap bootstrap) {
        if (bootstrap.confirmed()) {
            return bootstrap;
        }
        Session bootstrapNode = bootstrap.bootstrapNode();
        boolean joinsAnother = bootstrapNode != null && !bootstrapNode.node().equals(id);
        if (joinsAnother) {
            return bootstrap.asConfirmed();
        }
        return memberOfEpoch >= bootstrap.epoch() ? bootstrap.bootstrappedEarlier(memberOfEpoch) : bootstrap;
    }
}
