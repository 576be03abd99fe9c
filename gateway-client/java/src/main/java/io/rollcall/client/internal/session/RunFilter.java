package io.rollcall.client.internal.session;

import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Removes the nodes of other runs from a member's views, so that the application cannot take them for peers (B10).
 *
 * @param run the name of the member's run, or empty for the unnamed run
 */
record RunFilter(Optional<String> run) implements UnaryOperator<ClusterView> {

    @Override
    public ClusterView apply(ClusterView view) {
        if (view.allNodes().values().stream().noneMatch(this::excludes)) {
            return view;
        }
        SortedMap<Integer, Node> nodes = new TreeMap<>(view.allNodes());
        nodes.values().removeIf(this::excludes);
        return new ClusterView(
                nodes,
                view.leader().filter(this::excludes).isPresent() ? OptionalInt.empty() : view.leaderId(),
                view.term(),
                view.conflict(),
                view.epoch(),
                view.bootstrapNodeId(),
                view.bootstrapConfirmed(),
                view.revision(),
                view.run());
    }

    /** A service without a run serves every run. */
    boolean excludes(Node node) {
        return !node.run().equals(run) && (node.run().isPresent() || node.leaderEligible());
    }
}
