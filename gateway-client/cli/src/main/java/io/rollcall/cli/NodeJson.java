package io.rollcall.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.process.SupervisorStatus;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/** Converts the nodes of one view to the administration API's schema {@code Node}, without the administrators' fields. */
final class NodeJson {

    static final String NO_READY_MEMBER = "no_ready_member";
    static final String SERVER_STOPPED = "server_stopped";

    private static final Wait JOINING = new Wait("joining", "joining");

    /** The step that a node has to complete before it takes part in the current cluster. */
    private record Wait(String reason, String summary) {}

    private final ClusterView view;

    /** The node that holds an unconfirmed grant and has not reported ready yet. */
    private final Optional<Node> creator;

    /** Computed once, because it scans the nodes. */
    private final Wait waitForCluster;

    NodeJson(ClusterView view) {
        this.view = view;
        creator = view.bootstrapConfirmed()
                ? Optional.empty()
                : view.find(view.bootstrapNodeId().orElse(-1)).filter(Node::joining);
        String awaited = creator.map(node -> "bootstrap node " + node.id()).orElse("the bootstrap");
        waitForCluster = view.bootstrapConfirmed()
                ? waitForMembers(view)
                : new Wait("bootstrap_pending", "waiting for " + awaited);
    }

    JsonNode of(Node node) {
        Optional<Wait> wait = waitOf(node);
        ObjectNode json = Json.object()
                .put("identity", "node/" + node.id())
                .put("node_id", node.id())
                .put("status", Formats.status(node))
                .put("host", node.host())
                .put("port", node.port());
        node.capabilities().forEach(json.putArray("capabilities")::add);
        json.put("last_seen", node.lastSeen().toString())
                .put("joined_at", node.joinedAt().toString())
                .put("epoch", node.epoch());
        new TreeMap<>(node.metadata()).forEach(json.putObject("metadata")::put);
        json.put("client_version", node.clientVersion().orElse(null))
                .put("leader", view.leaderId().equals(OptionalInt.of(node.id())))
                .put("bootstrap_node", view.bootstrapNodeId().equals(OptionalInt.of(node.id())))
                .put("ready", node.isLive() && !node.joining() && !node.unready() && wait.isEmpty())
                .put("joining", node.joining())
                .put("leader_eligible", node.leaderEligible())
                .putNull("waiting");
        wait.ifPresent(
                it -> json.putObject("waiting").put("reason", it.reason()).put("summary", it.summary()));
        return json;
    }

    private Optional<Wait> waitOf(Node node) {
        if (!node.isLive()) {
            return Optional.empty();
        }
        if (node.status() == NodeStatus.ACTIVE
                && (node.joining() || node.unready())
                && SupervisorStatus.of(node.metadata()).describeWait().isPresent()) {
            return Optional.of(new Wait(SERVER_STOPPED, "server stopped"));
        }
        if (node.unready() && node.epoch() == view.epoch()) {
            return Optional.of(new Wait("unready", "unready"));
        }
        if (!node.leaderEligible()) {
            return node.joining() ? Optional.of(JOINING) : Optional.empty();
        }
        if (node.epoch() != view.epoch()) {
            return Optional.of(new Wait("earlier_epoch", "registered in an earlier epoch"));
        }
        if (creator.filter(it -> it.id() == node.id()).isPresent()) {
            return Optional.of(new Wait("creating_cluster", "creating the cluster"));
        }
        return node.joining() || creator.isPresent() ? Optional.of(waitForCluster) : Optional.empty();
    }

    private static Wait waitForMembers(ClusterView view) {
        if (!view.readyMembers().isEmpty()) {
            return JOINING;
        }
        boolean hasSuspectedMember = view.nodes().values().stream()
                .anyMatch(node -> node.leaderEligible() && !node.joining() && node.epoch() == view.epoch());
        return hasSuspectedMember
                ? new Wait("members_suspected", "waiting for suspected or unready members")
                : new Wait(NO_READY_MEMBER, "no ready member left");
    }
}
