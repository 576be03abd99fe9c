package io.rollcall.client;

import io.rollcall.v1.GetNodesResponse;
import java.util.List;
import java.util.Optional;

/**
 * A list of the namespace's nodes at the given revision, ordered by id. Nodes whose lease has expired are not included.
 */
public record NodeList(List<Node> nodes, Revision revision) {

    public NodeList {
        nodes = List.copyOf(nodes);
    }

    /** Returns the node with the given id, or empty if this list does not contain it. */
    public Optional<Node> find(int id) {
        return nodes.stream().filter(node -> node.id() == id).findFirst();
    }

    static NodeList of(GetNodesResponse reply) {
        return new NodeList(Node.listOf(reply.getNodesList()), Revision.of(reply));
    }
}
