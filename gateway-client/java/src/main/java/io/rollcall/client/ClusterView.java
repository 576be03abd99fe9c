package io.rollcall.client;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a namespace at one revision. Immutable.
 *
 * @param nodes the nodes by id, including failed nodes that the gateway has not removed yet
 * @param revision the namespace's revision at this point. The revision includes the cluster's epoch.
 */
public record ClusterView(
        SortedMap<Integer, Node> nodes,
        ClusterChange.Leader leader,
        ClusterChange.BootstrapState bootstrap,
        Revision revision) {

    public ClusterView {
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
    }

    /** Returns the node with the given id, or empty if this view does not contain it. */
    public Optional<Node> find(int id) {
        return Optional.ofNullable(nodes.get(id));
    }

    /** Returns the node that is the leader, or empty if no leader is known. */
    public Optional<Node> leaderNode() {
        return leader.nodeId().isPresent() ? find(leader.nodeId().getAsInt()) : Optional.empty();
    }
}
