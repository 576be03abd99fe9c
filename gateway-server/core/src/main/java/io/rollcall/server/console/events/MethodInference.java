package io.rollcall.server.console.events;

import io.rollcall.server.leader.LeaderRegister;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.SessionEnd;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Infers the method that made a replicated change, as far as {@link ChangeDescriber} depends on it. The replicated
 * history does not name the method, so some changes are recognized only by comparison with earlier ones. Not
 * thread-safe.
 */
final class MethodInference {
    private final Map<NodeId, Node> joining = new HashMap<>();
    private @Nullable LeaderRegister leader;
    private NodeMap beforeCommit = NodeMap.empty();

    /** Continues from a state whose history may be incomplete. */
    void continueFrom(NamespaceState state) {
        state.liveNodes().filter(node -> node.role().isJoining()).forEach(node -> joining.put(node.id(), node));
        leader = state.leader();
        committed(state);
    }

    /** Must be called after the last change of each commit. */
    void committed(NamespaceState after) {
        beforeCommit = after.nodes();
    }

    /** Returns the method, or an empty string if it is unknown. Must be called for every change, in order. */
    String next(Change change) {
        if (change instanceof Change.NodeChanged changed) {
            return next(changed.node());
        }
        if (change instanceof Change.NodeRemoved removed) {
            joining.remove(removed.node());
            return removed.ended()
                            .filter(end -> end.reason() == SessionEnd.Reason.REMOVED)
                            .isPresent()
                    ? "RemoveNode"
                    : "";
        }
        if (change instanceof Change.LeaderChanged changed) {
            boolean clearsConflict = leader != null
                    && leader.conflict() != null
                    && changed.leader().conflict() == null
                    && leader.term() == changed.leader().term()
                    && Objects.equals(leader.leader(), changed.leader().leader());
            leader = changed.leader();
            return clearsConflict ? "ClearConflict" : "";
        }
        return "";
    }

    private String next(Node node) {
        Node before =
                node.isLive() && node.role().isJoining() ? joining.put(node.id(), node) : joining.remove(node.id());
        if (before != null && before.session().equals(node.session())) {
            if (before.epoch() != node.epoch()) {
                return ChangeDescriber.UPDATE;
            }
            if (!node.role().isJoining()) {
                return "ReportReady";
            }
        }
        if (isUpdate(node)) {
            return ChangeDescriber.UPDATE;
        }
        return node.statusSince().equals(node.joinedAt()) ? "RegisterNode" : "";
    }

    private boolean isUpdate(Node node) {
        Node before = beforeCommit.get(node.id());
        return before != null
                && before.session().equals(node.session())
                && (before.epoch() != node.epoch() || !before.details().equals(node.details()));
    }
}
