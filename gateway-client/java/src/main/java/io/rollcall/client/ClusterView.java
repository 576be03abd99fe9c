package io.rollcall.client;

import io.rollcall.client.internal.watch.NodeMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;

/**
 * The state of a namespace at one revision. The view of a {@link ClusterMember} omits the nodes of other runs (B10).
 * Immutable. Successive views of a watch share the nodes that have not changed.
 *
 * <p>A peer that has left the view may only have lost its connection to the gateway. Let your cluster's own failure
 * detector decide whether to remove it.
 *
 * @param allNodes the nodes by id, including failed nodes that the gateway has not removed yet. To find peers, use
 *     {@link #nodes}.
 * @param leaderId the id of the node that was reported as the leader, or empty if there is none
 * @param term the recorded Raft term, or 0 if there is none. The term is kept when the leader's lease expires.
 * @param conflict present if two different nodes were reported as the leader for this term
 * @param epoch the bootstrap epoch, which increases each time the cluster has to be bootstrapped again
 * @param bootstrapNodeId the id of the node that received this epoch's grant, or empty if there is none or it is unknown
 * @param bootstrapConfirmed whether the grant is final, so that no other node can bootstrap in this epoch (B3)
 * @param run the name of the run that the epoch belongs to, or empty if that run is unnamed or has not begun
 */
public record ClusterView(
        SortedMap<Integer, Node> allNodes,
        OptionalInt leaderId,
        long term,
        Optional<LeaderConflict> conflict,
        long epoch,
        OptionalInt bootstrapNodeId,
        boolean bootstrapConfirmed,
        Revision revision,
        Optional<String> run) {

    public ClusterView {
        allNodes = NodeMap.from(allNodes);
    }

    /** Returns the {@linkplain Node#isLive live} nodes by id, in constant time. */
    public SortedMap<Integer, Node> nodes() {
        return NodeMap.from(allNodes).live();
    }

    /**
     * Returns the nodes through which a new node may join the cluster, ordered by id. These are the leader-eligible
     * nodes of the current epoch that are ready and not suspected. The list is empty until the bootstrap node has
     * reported ready.
     */
    public List<Node> readyMembers() {
        if (!bootstrapConfirmed) {
            return List.of();
        }
        return NodeMap.from(allNodes).readyMembers(epoch).toList();
    }

    /** Returns the live node with the given id, or empty if there is none. */
    public Optional<Node> find(int id) {
        return Optional.ofNullable(allNodes.get(id)).filter(Node::isLive);
    }

    /** Returns the node that is the leader, or empty if no leader is known. */
    public Optional<Node> leader() {
        return leaderId.isPresent() ? find(leaderId.getAsInt()) : Optional.empty();
    }
}
