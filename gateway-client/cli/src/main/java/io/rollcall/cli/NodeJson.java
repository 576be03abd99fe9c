package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.protocol.NodeState;
import io.rollcall.protocol.SupervisorStatus;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Converts the nodes of a view to the administration API's schema {@code Node}. The result omits the fields that only
 * the administration API provides, such as a node's enrollment.
 */
final class NodeJson {

    private NodeJson() {}

    /**
     * Returns the nodes in the view, and the expected members that are missing from it. A view does not say why a node
     * is not ready, so that reason is copied from {@code summary}.
     *
     * @param summary the gateway's {@code ClusterSummary} message for the same cluster, as JSON
     */
    static List<JsonNode> all(ClusterView view, JsonNode summary) {
        Map<Integer, ObjectNode> nodes = new TreeMap<>();
        view.allNodes()
                .forEach((id, node) ->
                        nodes.put(id, of(view, node).put("reason", "").putNull("since")));
        for (JsonNode node : summary.path("not_ready")) {
            nodes.computeIfAbsent(
                            node.path("node_id").asInt(), id -> Json.object().put("identity", "node/" + id))
                    .setAll((ObjectNode) node);
        }
        return List.copyOf(nodes.values());
    }

    static ObjectNode of(ClusterView view, Node node) {
        NodeState state =
                NodeState.of(Formats.status(node), node.unready(), node.joining() || awaitsBootstrap(view, node));
        boolean hasMessage = state == NodeState.JOINING || state == NodeState.UNREADY;
        ObjectNode json = Json.object()
                .put("identity", "node/" + node.id())
                .put("node_id", node.id())
                .put("state", state.label())
                .put(
                        "message",
                        hasMessage ? SupervisorStatus.of(node.metadata()).message() : "")
                .put("address", node.address())
                .put("host", node.host())
                .put("port", node.port());
        node.capabilities().forEach(json.putArray("capabilities")::add);
        json.put("last_seen", node.lastSeen().toString())
                .put("joined_at", node.joinedAt().toString())
                .put("epoch", node.epoch())
                .put("run", node.run().orElse(null));
        new TreeMap<>(node.metadata()).forEach(json.putObject("metadata")::put);
        return json.put("client_version", node.clientVersion().orElse(null))
                .put("leader", view.leaderId().equals(OptionalInt.of(node.id())))
                .put("bootstrap_node", view.bootstrapNodeId().equals(OptionalInt.of(node.id())))
                .put("leader_eligible", node.leaderEligible());
    }

    /**
     * Returns whether to show a leader-eligible node as joining, even if it has reported ready. That is the case while
     * the bootstrap node is still creating the cluster (B3), and if the node belongs to an epoch that has ended (B7).
     */
    static boolean awaitsBootstrap(ClusterView view, Node node) {
        boolean isBeingCreated = !view.bootstrapConfirmed()
                && view.find(view.bootstrapNodeId().orElse(-1))
                        .filter(Node::joining)
                        .isPresent();
        return node.leaderEligible() && (isBeingCreated || node.epoch() != view.epoch());
    }
}
