package io.rollcall.server.registry;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ends the effect of earlier runs on the cluster's health, because a later run has finished without a failure (H4).
 * Their failed and suspected nodes stay listed, but are no longer expected. A service that names no run belongs to
 * none, so its failure stays a fault.
 *
 * @param epoch the epoch of the run that has finished
 * @param run its name, or null
 * @param launch when its oldest member registered. The peers of a crashed task can finish in a later epoch under the
 *     same name, which does not make up for the crash
 */
public record ExcuseEarlierRuns(long epoch, @Nullable String run, Instant launch) implements Command<NamespaceState> {

    @Override
    public ChangeCause cause() {
        return ChangeCause.LATER_RUN;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("epoch", epoch);
    }

    /** Returns whether the command would change the state. Scans the nodes, unless all are active. */
    public boolean changes(NamespaceState state) {
        return state.failed() + state.suspected() > 0
                && nodesIn(state).findAny().isPresent();
    }

    @Override
    public NamespaceState decide(Draft draft) {
        nodesIn(draft.state()).forEach(node -> draft.put(node.as(Succession.PREDECESSOR)));
        return draft.state();
    }

    private Stream<Node> nodesIn(NamespaceState state) {
        return state.nodes().values().stream()
                .filter(node -> node.status() != NodeStatus.ACTIVE && node.epoch() < epoch && !node.hasSuccessor())
                .filter(node -> node.role().isLeaderEligible() || node.details().run() != null)
                .filter(node -> !Objects.equals(node.details().run(), run) || Failures.precedes(state, node, launch));
    }
}
