package io.rollcall.server.access.expiry;

import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NodeStatus;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A group of nodes in one namespace whose heartbeats probably stopped because of the same problem with their
 * credentials. As a result, the nodes have become suspected or have failed.
 */
public record Lockout(NamespaceName namespace, NodeStatus status, LikelyCause cause, List<NodeId> nodes) {
    private static final int MAX_LISTED_NODES = 10;

    /** Combines the lockouts of one namespace that have the same status and cause. */
    static List<Lockout> merge(Collection<Lockout> lockouts) {
        Map<Lockout, Set<NodeId>> groups = new LinkedHashMap<>();
        for (Lockout lockout : lockouts) {
            groups.computeIfAbsent(lockout.withNodes(List.of()), _ -> new LinkedHashSet<>())
                    .addAll(lockout.nodes);
        }
        return groups.entrySet().stream()
                .map(group -> group.getKey().withNodes(group.getValue()))
                .toList();
    }

    private Lockout withNodes(Collection<NodeId> others) {
        return new Lockout(namespace, status, cause, List.copyOf(others));
    }

    /** Returns a sentence such as "nodes 1, 2 failed; likely cause: token expired". */
    public String describe() {
        String verb = nodes.size() == 1 ? " was suspected" : " were suspected";
        return name(nodes) + (status == NodeStatus.FAILED ? " failed" : verb) + "; likely cause: " + cause.label();
    }

    /** Returns a phrase of bounded length, such as "node 3", "nodes 3, 4" or "40 nodes (1, 2, ...)". */
    static String name(List<NodeId> nodes) {
        String ids = nodes.stream()
                .mapToInt(NodeId::value)
                .sorted()
                .limit(MAX_LISTED_NODES)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(", "));
        if (nodes.size() > MAX_LISTED_NODES) {
            return nodes.size() + " nodes (" + ids + ", ...)";
        }
        return (nodes.size() == 1 ? "node " : "nodes ") + ids;
    }
}
