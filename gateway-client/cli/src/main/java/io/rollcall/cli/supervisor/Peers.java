package io.rollcall.cli.supervisor;

import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.net.Host;
import io.rollcall.net.HostPort;
import io.rollcall.process.SupervisorStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The cluster's nodes in one view of the namespace. Nodes that are not leader-eligible are left out. */
record Peers(int self, ClusterView view) {
    /** Keeps a list of addresses below Linux's limit for one environment variable, which is 128 KiB. */
    private static final int MAX_LISTED = 256;

    /** Returns the nodes that hold a lease, including this one. */
    List<Node> live() {
        return view.nodes().values().stream()
                .filter(node -> node.leaderEligible() && node.epoch() == view.epoch())
                .toList();
    }

    /** Returns the other members that are ready. */
    List<Node> ready() {
        return view.readyMembers().stream().filter(node -> node.id() != self).toList();
    }

    /** Returns what the other nodes have published, without the suspected ones. */
    Map<Integer, SupervisorStatus> statuses() {
        return live().stream()
                .filter(node -> node.id() != self && node.status() == NodeStatus.ACTIVE)
                .collect(Collectors.toMap(Node::id, node -> SupervisorStatus.of(node.metadata())));
    }

    /** Returns the ID of the ready members' cluster, or an empty string if it is unknown. */
    String cluster() {
        return ready().stream()
                .map(node -> SupervisorStatus.of(node.metadata()).cluster())
                .max(String::compareTo)
                .orElse("");
    }

    /** Returns what must happen before a node of the given cluster may start, or empty if nothing must. */
    Optional<String> findConflict(String cluster) {
        List<Integer> readyIds = ready().stream().map(Node::id).toList();
        for (Map.Entry<Integer, SupervisorStatus> other : statuses().entrySet()) {
            // A member that has started without the gateway becomes ready before it publishes its role.
            boolean isRunning = !other.getValue().role().isEmpty() || readyIds.contains(other.getKey());
            if (!isRunning && other.getValue().offer().isEmpty()) {
                continue; // That node cannot start either, so its mistake must not block the members.
            }
            String otherCluster = other.getValue().cluster();
            // A state transfer from that cluster would overwrite this node's data.
            if (!cluster.isEmpty() && !otherCluster.isEmpty() && !cluster.equals(otherCluster)) {
                return Optional.of("node " + other.getKey() + " to stop, because it belongs to another cluster");
            }
            if (MemberList.omits(other.getValue().members(), self)) {
                return Optional.of("node " + other.getKey() + " to include node " + self + " in its --members");
            }
        }
        return Optional.empty();
    }

    /** Formats nodes as {@code ID=HOST:PORT,...}, followed by those entries of an earlier list that have other ids. */
    static String format(List<Node> nodes, String earlier) {
        Map<String, String> entries = new LinkedHashMap<>();
        // The gateway accepts only hosts without special characters. Check again, because scripts receive them.
        Stream<String> current =
                nodes.stream().map(node -> node.id() + "=" + HostPort.text(Host.canonical(node.host()), node.port()));
        Stream.concat(current, Stream.of(earlier.split(",")))
                .filter(entry -> entry.contains("="))
                .forEach(entry -> entries.putIfAbsent(entry.substring(0, entry.indexOf('=')), entry));
        return entries.values().stream().limit(MAX_LISTED).collect(Collectors.joining(","));
    }
}
