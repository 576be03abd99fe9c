package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Removes a node, at the request of the node itself or of an operator.
 *
 * @param incarnationNumber the incarnation (session id) of the session to end, or 0 if the request had none
 * @param byOperator true if an operator requested the removal. An operator may remove a failed node, and may pass
 *     incarnation 0 to match any session of the node
 * @param mayBeRunning whether the node is removed because it has lost its access, which does not prove that it has
 *     stopped. Such a member counts as expired for B4
 * @param now the wall-clock time, for display
 */
public record RemoveNode(NodeId id, long incarnationNumber, boolean byOperator, boolean mayBeRunning, Instant now)
        implements Command<RemoveNode.Removal> {
    public RemoveNode(NodeId id, long incarnationNumber, boolean byOperator, Instant now) {
        this(id, incarnationNumber, byOperator, false, now);
    }

    /** @param found whether a matching node existed and was removed */
    public record Removal(boolean found, NamespaceState state) {}

    @Override
    public String name() {
        return "RemoveNode";
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", id.value(), "incarnation", Incarnation.unsigned(incarnationNumber));
    }

    @Override
    public Removal decide(Draft draft) {
        Optional<Node> found = draft.state().node(id).filter(this::isTarget);
        found.ifPresent(node -> {
            if (node.isLive()) {
                draft.remove(node, mayBeRunning, now);
            } else {
                draft.drop(id, Optional.empty());
            }
        });
        return new Removal(found.isPresent(), draft.state());
    }

    private boolean isTarget(Node node) {
        boolean incarnationMatches = node.session().incarnation().matches(incarnationNumber);
        return byOperator ? incarnationNumber == 0 || incarnationMatches : node.isLive() && incarnationMatches;
    }
}
