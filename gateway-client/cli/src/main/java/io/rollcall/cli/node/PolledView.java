package io.rollcall.cli.node;

import io.rollcall.admin.NodeTypes.Node;
import io.rollcall.admin.NodeTypes.NodeList;
import io.rollcall.cli.connection.ClusterJson.LeaderState;
import io.rollcall.cli.connection.ClusterJson.WatchedState;
import io.rollcall.cli.connection.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A cluster as {@code rollcall node watch} reads it from the administration API. The nodes are read after the status,
 * so they may be newer. In that case, the next poll finds a new revision, and reads both again.
 *
 * @param nodes the registered nodes by ID
 */
record PolledView(WatchedState state, SortedMap<Integer, Reply<Node>> nodes) {
    static PolledView of(WatchedState state, Reply<NodeList> list) {
        SortedMap<Integer, Reply<Node>> registered = new TreeMap<>();
        for (Reply<Node> node : list.items("nodes", Node.class)) {
            if (node.value().registration() != null) {
                registered.put(Objects.requireNonNull(node.value().nodeId()), node);
            }
        }
        return new PolledView(state, registered);
    }

    long revision() {
        return state.leadership().revision();
    }

    boolean hasRevisionOf(WatchedState other) {
        return revision() == other.leadership().revision()
                && state.leadership().registryId().equals(other.leadership().registryId());
    }

    JsonNode json() {
        return state.withNodes(liveNodes().stream());
    }

    /** Returns the lines that describe the changes, or the whole view if there is no earlier one. */
    List<String> differencesFrom(@Nullable PolledView before) {
        List<String> lines = lines();
        if (before == null) {
            lines.add(WatchText.total(liveNodes().size(), revision()));
            return lines;
        }
        lines.removeAll(Set.copyOf(before.lines()));
        before.nodes().keySet().stream()
                .filter(id -> !nodes.containsKey(id))
                .map(WatchText::removal)
                .forEach(lines::add);
        return lines;
    }

    private List<Reply<Node>> liveNodes() {
        return nodes.values().stream()
                .filter(node -> NodeText.holdsLease(node.value()))
                .toList();
    }

    private List<String> lines() {
        List<String> lines = new ArrayList<>();
        nodes.values().forEach(node -> lines.add(WatchText.node(node.value())));
        LeaderState leadership = state.leadership();
        lines.add(WatchText.leader(
                leadership.leader() == null
                        ? OptionalInt.empty()
                        : OptionalInt.of(leadership.leader().nodeId()),
                leadership.term(),
                leadership.conflict()));
        lines.add(WatchText.bootstrap(
                leadership.epoch(),
                Optional.ofNullable(state.run()),
                nodes.entrySet().stream()
                        .filter(node -> NodeText.registration(node.getValue().value())
                                .orElseThrow()
                                .bootstrapNode())
                        .mapToInt(Map.Entry::getKey)
                        .findFirst(),
                state.bootstrap().equals("confirmed")));
        return lines;
    }
}
