package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
 * @param forgetAt the earliest wall-clock time at which the last refused node is forgotten, for display. Null if there
 *     is none, or if only an operator can end the wait for it
 * @param hasWaitingNode true if a new node keeps trying to register, but would receive the grant, and otherwise null
 */
public record Restored(
        Instant at,
        boolean isWaiting,
        List<RefusedNode> refused,
        @Nullable Instant forgetAt,
        @Nullable Boolean hasWaitingNode) {
    /**
     * Where a cluster ends without an operator, a refused node is forgotten after this long without another refusal. A
     * running client retries at least every 30 s.
     */
    public static final Duration FORGET_AFTER = Duration.ofMinutes(15);

    /** One refused node is enough to prevent a grant. If these are readmitted, the others take their places. */
    public static final int MAX_REFUSED = 16;

    /**
     * @param key the fingerprint of the node's key in a managed namespace, where a new node can get the same ID. Empty
     *     in other namespaces.
     */
    public record RefusedNode(NodeId id, String key) {}

    public Restored {
        refused = List.copyOf(refused);
        forgetAt = refused.isEmpty() ? null : forgetAt;
        hasWaitingNode = Boolean.TRUE.equals(hasWaitingNode) ? Boolean.TRUE : null;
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
    public String waitingFor() {
        if (refused.isEmpty()) {
            return "the members of any running cluster to return to the restored gateway, which takes one node timeout";
        }
        return "the readmission of the nodes that the restored gateway refuses, such as node "
                + refusedIds().getFirst() + ", because they may be running a cluster";
    }

    /** Returns a semicolon and a clause that says when the refused nodes are forgotten, or an empty string. */
    public String describeEnd(Instant now) {
        if (forgetAt == null) {
            return "";
        }
        long minutes = Math.max(1, Math.ceilDiv(Duration.between(now, forgetAt).toSeconds(), 60));
        return "; the gateway forgets a refused node " + FORGET_AFTER.toMinutes()
                + " min after its last attempt, which is in " + minutes + " min at the earliest";
    }
}
