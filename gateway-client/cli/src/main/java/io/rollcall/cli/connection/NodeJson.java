package io.rollcall.cli.connection;

import io.rollcall.admin.NodeTypes;
import io.rollcall.admin.NodeTypes.Registration;
import io.rollcall.cli.connection.ClusterJson.NodeSummary;
import io.rollcall.cli.output.Formats;
import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.protocol.NodeState;
import io.rollcall.protocol.SupervisorStatus;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the administration API's records of nodes from the replies of the node port. */
public final class NodeJson {

    private NodeJson() {}

    /**
     * Returns the nodes in the view, and the expected members that are missing from it. A view does not say why a node
     * is not ready, so that reason is copied from {@code summary}.
     */
    public static List<NodeTypes.Node> all(ClusterView view, ClusterJson.Summary summary) {
        Map<Integer, NodeTypes.Node> nodes = new TreeMap<>();
        view.allNodes().forEach((id, node) -> nodes.put(id, of(view, node)));
        for (NodeSummary it : summary.notReady()) {
            Node listed = view.allNodes().get(it.nodeId());
            nodes.put(it.nodeId(), node(it, listed == null ? null : registration(view, listed)));
        }
        return List.copyOf(nodes.values());
    }

    /** Describes a node without the reason for its state. */
    public static NodeTypes.Node of(ClusterView view, Node node) {
        NodeState state =
                NodeState.of(Formats.status(node), node.unready(), node.joining() || awaitsBootstrap(view, node));
        boolean hasMessage = state == NodeState.JOINING || state == NodeState.UNREADY;
        String message = hasMessage ? SupervisorStatus.of(node.metadata()).message() : "";
        return node(
                new NodeSummary(node.id(), state.label(), "", null, node.address(), message), registration(view, node));
    }

    private static NodeTypes.Node node(NodeSummary it, @Nullable Registration registration) {
        return new NodeTypes.Node(
                "node/" + it.nodeId(),
                null,
                it.nodeId(),
                it.state(),
                it.reason(),
                it.message(),
                it.since(),
                it.address(),
                registration,
                null,
                null);
    }

    private static Registration registration(ClusterView view, Node node) {
        return new Registration(
                node.host(),
                node.port(),
                null,
                List.copyOf(node.capabilities()),
                node.lastSeen(),
                node.joinedAt(),
                node.epoch(),
                node.run().orElse(null),
                new TreeMap<>(node.metadata()),
                node.clientVersion().orElse(null),
                view.leaderId().equals(OptionalInt.of(node.id())),
                view.bootstrapNodeId().equals(OptionalInt.of(node.id())),
                null,
                null,
                node.leaderEligible());
    }

    /**
     * Returns whether to show a leader-eligible node as joining, even if it has reported ready. That is the case while
     * the bootstrap node is still creating the cluster (B3), and if the node belongs to an epoch that has ended (B7).
     */
    public static boolean awaitsBootstrap(ClusterView view, Node node) {
        boolean isBeingCreated = !view.bootstrapConfirmed()
                && view.find(view.bootstrapNodeId().orElse(-1))
                        .filter(Node::joining)
                        .isPresent();
        return node.leaderEligible() && (isBeingCreated || node.epoch() != view.epoch());
    }
}
