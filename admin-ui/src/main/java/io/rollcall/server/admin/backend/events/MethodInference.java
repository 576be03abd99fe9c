package io.rollcall.server.admin.backend.events;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Change;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeMap;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Restored;
import io.rollcall.server.registry.SessionEnd;
import io.rollcall.server.registry.leader.LeaderRegister;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Infers which gRPC method made a change that another gateway committed, because {@link ChangeDescriber} needs the
 * method to choose its wording. This gateway receives such a change through the shared store, which does not record the
 * method. This class therefore compares each change with the state before it. Not thread-safe.
 */
final class MethodInference {
    private @Nullable LeaderRegister leader;
    private @Nullable Bootstrap bootstrap;
    private NodeMap beforeCommit = NodeMap.empty();
    private final Map<NodeId, Node> changedInCommit = new HashMap<>();

    /**
     * Sets the state with which the next change is compared. Call this after each commit, and after loading a history.
     */
    void continueFrom(NamespaceState state) {
        leader = state.leader();
        bootstrap = state.bootstrap();
        beforeCommit = state.nodes();
        changedInCommit.clear();
    }

    /** Returns the method, or an empty string if it is unknown. Must be called for every change, in order. */
    String next(Change change) {
        Optional<String> exit = change.ended().flatMap(MethodInference::reportOfExit);
        if (change instanceof Change.NodeChanged changed) {
            String method = next(changed.node());
            return changed.node().isLive() ? method : exit.orElse(method);
        }
        if (change instanceof Change.NodeRemoved removed) {
            if (exit.isPresent()) {
                return exit.get();
            }
            return removed.ended().filter(end -> end.reason().isRemoval()).isPresent() ? "RemoveNode" : "";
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
        if (change instanceof Change.BootstrapChanged changed) {
            Bootstrap before = bootstrap;
            bootstrap = changed.bootstrap();
            return methodOf(before, changed.bootstrap());
        }
        return "";
    }

    private static Optional<String> reportOfExit(SessionEnd end) {
        return Optional.ofNullable(end.expiredMember())
                .filter(member ->
                        member.hasExited() && member.session().incarnation().equals(end.incarnation()))
                .map(_ -> end.reason() == SessionEnd.Reason.EXPIRED ? "ReportKilled" : "ReportExit");
    }

    private static String methodOf(@Nullable Bootstrap before, Bootstrap after) {
        if (before == null || before.epoch() != after.epoch()) {
            return before == null && after.restored().isPresent() ? "UpdateRestored" : "";
        } else if (!Objects.equals(before.listedMembers(), after.listedMembers())) {
            return "RegisterNode";
        } else if (after.restored().isPresent() && !after.restored().equals(before.restored())) {
            Restored restored = after.restored().get();
            boolean isSameWait = before.restored()
                    .filter(it -> it.at().equals(restored.at()) && it.isWaiting() == restored.isWaiting())
                    .filter(it -> it.refused().equals(restored.refused()))
                    .isPresent();
            return isSameWait ? "RecordRestoreOutlook" : "UpdateRestored";
        } else if (!Objects.equals(
                after.precautions().laterEpoch(), before.precautions().laterEpoch())) {
            return "RecordLaterEpoch";
        } else if (after.precautions().isGrantReceived()
                && !before.precautions().isGrantReceived()) {
            return "RecordGrantReceipt";
        }
        List<Long> reached = after.precautions().reachedMembers();
        return reached.equals(before.precautions().reachedMembers()) ? "" : "RecordProbes";
    }

    private String next(Node node) {
        Node before = changedInCommit.put(node.id(), node);
        before = before == null ? beforeCommit.get(node.id()) : before;
        if (before != null && before.session().equals(node.session())) {
            if (before.epoch() != node.epoch() || !before.details().equals(node.details())) {
                return ChangeDescriber.UPDATE;
            }
            if (node.succession() != null && before.succession() != node.succession()) {
                return "RecordSuccessor";
            }
            if (before.role() != node.role()) {
                return "ReportReady";
            }
            if (!before.timing().equals(node.timing())) {
                return "ChangeLeaseTimings";
            }
        }
        if (before == null && node.status() == NodeStatus.ACTIVE && node.role().isUnready()) {
            // A node cannot register as unready. It must have registered before the retained history begins, and this
            // change is a later report.
            return "ReportReady";
        }
        boolean isNewSession = before == null
                ? node.statusSince().equals(node.joinedAt())
                : !before.session().equals(node.session());
        return isNewSession ? "RegisterNode" : "";
    }
}
