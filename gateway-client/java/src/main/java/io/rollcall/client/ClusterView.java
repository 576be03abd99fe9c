package io.rollcall.client;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a namespace at one revision. Immutable.
 *
 * @param allNodes the nodes by id, including failed nodes that the gateway has not removed yet. To find peers, use
 *     {@link #nodes}.
 * @param revision the namespace's revision at this point. The revision includes the cluster's epoch.
 */
public record ClusterView(
        SortedMap<Integer, Node> allNodes,
        ClusterChange.Leader leader,
        ClusterChange.BootstrapState bootstrap,
        Revision revision) {

    public ClusterView {
        allNodes = Collections.unmodifiableSortedMap(new TreeMap<>(allNodes));
    }

    /** Returns the {@linkplain Node#isLive live} nodes by id. Each call builds a new map. */
    public SortedMap<Integer, Node> nodes() {
        SortedMap<Integer, Node> live = new TreeMap<>(allNodes);
        live.values().removeIf(node -> !node.isLive());
        return Collections.unmodifiableSortedMap(live);
    }

    /**
     * Returns the nodes through which a new node may join the cluster, ordered by id. These are the leader-eligible
     * nodes of the current epoch that are ready and not suspected. The list is empty until the bootstrap is confirmed.
     */
    public List<Node> readyMembers() {
        if (!bootstrap.confirmed()) {
            return List.of();
        }
        return allNodes.values().stream()
                .filter(node -> node.status() == NodeStatus.ACTIVE && node.epoch() == bootstrap.epoch())
                .filter(node -> node.leaderEligible() && !node.joining() && !node.unready())
                .toList();
    }

    /** Returns the live node with the given id, or empty if there is none. */
    public Optional<Node> find(int id) {
        return Optional.ofNullable(allNodes.get(id)).filter(Node::isLive);
    }

    /** Returns the node that is the leader, or empty if no leader is known. */
    public Optional<Node> leaderNode() {
        return leader.nodeId().isPresent() ? find(leader.nodeId().getAsInt()) : Optional.empty();
    }
}
