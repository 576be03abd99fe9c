package io.rollcall.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A list of the namespace's nodes at the given revision, ordered by id. Failed nodes are not included.
 *
 * @param age zero if the gateway's state is current, or else the time since the gateway lost contact with etcd
 */
public record NodeList(List<Node> nodes, Revision revision, Duration age) {

    public NodeList {
        nodes = List.copyOf(nodes);
    }

    /** Returns the node with the given id, or empty if this list does not contain it. */
    public Optional<Node> find(int id) {
        return nodes.stream().filter(node -> node.id() == id).findFirst();
    }
}
