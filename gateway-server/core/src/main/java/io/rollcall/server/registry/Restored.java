package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import java.time.Instant;
import java.util.List;

/**
 * Marks a namespace whose state comes from a backup, so that a cluster may have formed that the state does not show
 * (B11). The mark stays until this registry starts a cluster or an epoch itself. Until then, the registry adopts a later
 * epoch from a returning member, and it gives no grant while such a cluster may be running.
 *
 * @param at the wall-clock time of the restore
 * @param isWaiting whether the members have not had time to return yet
 * @param refused at most {@value #MAX_REFUSED} nodes that have returned, but whose credentials the restored gateway does
 *     not accept. The gateway cannot learn whether they are members, so it assumes that they are. Accepting
 *     their certificates instead would also readmit nodes that were revoked since the backup.
 */
public record Restored(Instant at, boolean isWaiting, List<RefusedNode> refused) {
    /** One refused node is enough to prevent a grant. If these are readmitted, the others take their places. */
    public static final int MAX_REFUSED = 16;

    /**
     * @param key the fingerprint of the node's key in a managed namespace, where a new node can get the same ID. Empty
     *     in other namespaces.
     */
    public record RefusedNode(NodeId id, String key) {}

    public Restored {
        refused = List.copyOf(refused);
    }

    /** Returns whether a cluster that the registry does not know may be running. */
    public boolean preventsGrant() {
        return isWaiting || !refused.isEmpty();
    }

    /** Returns the distinct IDs of the refused nodes, in ascending order. */
    public List<Integer> refusedIds() {
        return refused.stream()
                .map(node -> node.id().value())
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns why there is no grant, in words that follow "The node is waiting for". */
    String waitingFor() {
        return refused.isEmpty()
                ? "the members of any running cluster to return to the restored gateway, which takes one node timeout"
                : "the readmission of the nodes that the restored gateway refuses, such as node "
                        + refusedIds().get(0) + ", because they may be running a cluster";
    }
}
