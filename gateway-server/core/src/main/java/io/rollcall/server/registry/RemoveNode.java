package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Removes a node, at the request of the node itself or of an operator. If the node's own session has already ended, the
 * request counts as the report of its exit, because the process that has closed it may live on (B4).
 *
 * @param incarnationNumber the incarnation (session id) of the session to end, or 0 if the request had none
 * @param failure the node's description of its failure if the kind is {@code FAILURE}, and otherwise empty
 * @param now the wall-clock time, for display
 */
public record RemoveNode(NodeId id, long incarnationNumber, Kind kind, String failure, Instant now)
        implements Command<RemoveNode.Removal> {

    /**
     * Why the node is removed. Operators request {@code EVICTION} and {@code REVOCATION}. Unlike the other kinds, these
     * two can also remove a node that has already failed, and they treat incarnation 0 as matching any session of the
     * node.
     */
    public enum Kind {
        /** The node stops, and may return. */
        STOP(ChangeCause.DEREGISTRATION),
        /** The node leaves its cluster permanently. */
        RETIREMENT(ChangeCause.RETIREMENT),
        /** The node's server has failed. */
        FAILURE(ChangeCause.FAILURE_REPORT),
        /** An operator stops the node. */
        EVICTION(ChangeCause.EVICTION),
        /** An operator has taken away the node's access. */
        REVOCATION(ChangeCause.REVOCATION);

        private final ChangeCause cause;

        Kind(ChangeCause cause) {
            this.cause = cause;
        }
    }

    /** @param found whether a matching node existed and was removed */
    public record Removal(boolean found, NamespaceState state) {}

    @Override
    public ChangeCause cause() {
        return kind.cause;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", id.value(), "incarnation", Incarnation.unsigned(incarnationNumber));
    }

    @Override
    public Removal decide(Draft draft) {
        Optional<Node> found = draft.state().node(id).filter(this::isTarget);
        if (found.filter(Node::isLive).isPresent()) {
            endSession(draft, found.get());
        } else if (kind == Kind.REVOCATION && draft.state().live(id).isEmpty()) {
            draft.retire(id);
        } else if (found.isPresent()) {
            draft.drop(id, Optional.empty());
        } else if (!isByOperator()) {
            draft.exitLate(id, incarnationNumber);
        }
        return new Removal(found.isPresent(), draft.state());
    }

    private void endSession(Draft draft, Node node) {
        switch (kind) {
            case STOP, EVICTION -> draft.remove(node, Departure.Kind.STOPPED, now);
            case RETIREMENT -> draft.remove(node, Departure.Kind.RETIRED, now);
            case FAILURE -> draft.fail(node, failure, now);
            case REVOCATION -> draft.lockOut(node, now);
        }
    }

    private boolean isByOperator() {
        return kind == Kind.EVICTION || kind == Kind.REVOCATION;
    }

    private boolean isTarget(Node node) {
        boolean incarnationMatches = node.session().incarnation().matches(incarnationNumber);
        return isByOperator() ? incarnationNumber == 0 || incarnationMatches : node.isLive() && incarnationMatches;
    }
}
