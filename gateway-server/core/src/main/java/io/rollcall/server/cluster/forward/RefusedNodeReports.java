package io.rollcall.server.cluster.forward;

import io.rollcall.peer.RefusedNodes;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Registry;
import io.rollcall.server.registry.RestoreTimers;
import io.rollcall.server.registry.Restored.RefusedNode;
import io.rollcall.server.registry.UpdateRestored;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Stores the nodes that another gateway has refused after a restore (B11). No caller has asked for this change, so the
 * audit log attributes it to the gateways, like the owner's own report.
 */
record RefusedNodeReports(Registry registry) {
    CompletableFuture<NamespaceState> store(RefusedNodes report) {
        List<RefusedNode> refused = report.getNodesList().stream()
                .map(node -> new RefusedNode(NodeId.of(node.getNodeId()), node.getKey()))
                .toList();
        NamespaceRegistry namespace = registry.of(new NamespaceName(report.getNamespace()));
        RestoreTimers.of(namespace).recordRefusals(refused);
        return namespace.submit(
                new UpdateRestored(refused, List.of(), false, registry.clock().instant()));
    }
}
