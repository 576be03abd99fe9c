package io.rollcall.demo;

import io.rollcall.client.Leadership;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import java.util.List;
import java.util.OptionalInt;

/**
 * A toy leader election without votes. When there is no leader, each node computes a successor from the gateway's node
 * list. All nodes normally compute the same successor. The successor then claims the next term, meaning that it reports
 * itself to the gateway as the leader of that term. Terms never decrease, because the gateway stores the latest term.
 * If the gateway refuses the report, the node continues polling.
 *
 * <p>This is not Raft. Two nodes that read different node lists may both claim the same term, in which case the gateway
 * accepts the first report.
 */
final class Election {

    /**
     * Limits how long nodes wait for the bootstrap node to claim the first term. After this many polls without a
     * leader, the bootstrap node is presumed dead, and another node may claim the term.
     */
    private static final int MAX_POLLS_WITHOUT_LEADER = 20;

    private final int nodeId;
    private int pollsWithoutLeader;

    Election(int nodeId) {
        this.nodeId = nodeId;
    }

    /**
     * Evaluates the result of one poll of the namespace.
     *
     * @param isBootstrapNode whether this node is the bootstrap node
     * @return whether this node should claim leadership for the next term
     */
    boolean shouldClaim(Leadership leadership, List<Node> live, boolean isBootstrapNode) {
        if (leadership.leader().isPresent()) {
            pollsWithoutLeader = 0;
            // The gateway records the bootstrap node as the leader when that node registers, but records no term
            // (guarantee B6). The bootstrap node must therefore claim term 1 even though there is already a leader.
            return isBootstrapNode && leadership.term() == 0;
        }
        pollsWithoutLeader++;
        if (leadership.term() == 0) {
            // No term has been claimed yet. The bootstrap node should claim the first term, but if it appears to have
            // died, the node chosen by successor() claims the term instead.
            boolean isBootstrapNodeLost = pollsWithoutLeader > MAX_POLLS_WITHOUT_LEADER;
            return isBootstrapNode || (isBootstrapNodeLost && successor(live, 0).equals(OptionalInt.of(nodeId)));
        }
        return successor(live, leadership.term()).equals(OptionalInt.of(nodeId));
    }

    /**
     * Returns the active node that should become the next leader. The choice depends on the term, so that leadership
     * rotates among the nodes.
     */
    private static OptionalInt successor(List<Node> live, long term) {
        List<Integer> ids = live.stream()
                .filter(node -> node.status() == NodeStatus.ACTIVE)
                .map(Node::id)
                .sorted()
                .toList();
        return ids.isEmpty() ? OptionalInt.empty() : OptionalInt.of(ids.get(Math.floorMod(term * 7, ids.size())));
    }
}
