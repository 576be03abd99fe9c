package io.rollcall.cli;

import io.rollcall.client.ClusterChange.BootstrapState;
import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.process.SupervisorStatus;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The step that a node has to complete before it takes part in the current cluster.
 *
 * @param reason the value in JSON, which is the same as in the administration API
 */
record NodeWait(String reason, String text) {
    static final NodeWait NO_READY_MEMBER = new NodeWait("no_ready_member", "no ready member left");

    private static final NodeWait JOINING = new NodeWait("joining", "joining");

    /** Returns whether {@link #of} may find a waiting node among these nodes. */
    static boolean isPossible(Collection<Node> nodes, long epoch) {
        return nodes.stream()
                .anyMatch(node -> node.joining() || node.unready() || (node.leaderEligible() && node.epoch() != epoch));
    }

    /** Returns the waits of the live nodes by ID, without the nodes that wait for nothing. */
    static Map<Integer, NodeWait> of(ClusterView view) {
        SortedMap<Integer, NodeWait> waits = new TreeMap<>();
        BootstrapState bootstrap = view.bootstrap();
        Collection<Node> nodes = view.nodes().values();
        if (!isPossible(nodes, bootstrap.epoch())) {
            return waits;
        }
        int holder = bootstrap.confirmed() ? -1 : bootstrap.nodeId().orElse(-1);
        boolean isHolderJoining = view.find(holder).filter(Node::joining).isPresent();
        String awaited = isHolderJoining ? "bootstrap node " + holder : "the bootstrap";
        NodeWait forCluster =
                bootstrap.confirmed() ? forMembers(view) : new NodeWait("bootstrap_pending", "waiting for " + awaited);
        for (Node node : nodes) {
            Optional<String> stopped = SupervisorStatus.of(node.metadata()).describeWait();
            if (stopped.isPresent() && node.status() == NodeStatus.ACTIVE && (node.joining() || node.unready())) {
                waits.put(node.id(), new NodeWait("server_stopped", stopped.get()));
            } else if (node.unready() && node.epoch() == bootstrap.epoch()) {
                waits.put(node.id(), new NodeWait("unready", "unready"));
            } else if (!node.leaderEligible()) {
                if (node.joining()) {
                    waits.put(node.id(), JOINING);
                }
            } else if (node.epoch() != bootstrap.epoch()) {
                waits.put(node.id(), new NodeWait("earlier_epoch", "registered in an earlier epoch"));
            } else if (node.joining() || isHolderJoining) {
                waits.put(
                        node.id(),
                        node.id() == holder ? new NodeWait("creating_cluster", "creating the cluster") : forCluster);
            }
        }
        return waits;
    }

    private static NodeWait forMembers(ClusterView view) {
        if (!view.readyMembers().isEmpty()) {
            return JOINING;
        }
        boolean hasSuspectedMember = view.nodes().values().stream()
                .anyMatch(node -> node.leaderEligible()
                        && !node.joining()
                        && node.epoch() == view.bootstrap().epoch());
        return hasSuspectedMember
                ? new NodeWait("members_suspected", "waiting for suspected or unready members")
                : NO_READY_MEMBER;
    }

    /** Returns the advice for {@link #NO_READY_MEMBER} under the given bootstrap policy. */
    static String remedy(String policy) {
        return policy.equals("once")
                ? "No ready member is left. Start the members that have the cluster's data. If that data is lost, run"
                        + " 'rollcall reset-bootstrap NAMESPACE --force --reason TEXT' with admin.json. If the cluster keeps its state only in memory, set its bootstrap policy to when-empty."
                : "No ready member is left. A waiting node creates a new cluster, unless the members have disks or are still"
                        + " running. Its log states the time left. If the cluster is gone, run 'rollcall reset-bootstrap NAMESPACE --force --reason TEXT' with admin.json.";
    }
}
