package io.rollcall.server.admin.namespace;

import io.rollcall.admin.NodeTypes.ClaimView;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.registry.NodeStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The nodes whose last leader report disagrees with the gateway's record. A report disagrees if it names a different
 * leader or an older term. Failed nodes are excluded. Nodes whose report was refused are listed first, followed by the
 * other nodes. Within each group, the newest report comes first.
 *
 * <p>A former leader may be listed even though it already follows the new leader, because the former leader's last
 * report dates from its own time as leader.
 *
 * @param rows at most {@value #MAX_ROWS} nodes
 * @param more the number of nodes that are not shown
 */
public record DifferingClaims(List<Row> rows, int more) {
    private static final int MAX_ROWS = 5;

    /** A node's id, together with the leader and term that the node last reported. */
    public record Row(int node, ClaimView claim) {}

    static DifferingClaims of(List<NodeView> nodes) {
        List<Row> all = nodes.stream()
                .flatMap(node -> claimOf(node).stream().map(claim -> new Row(node.id(), claim)))
                .sorted(Comparator.comparing((Row row) -> row.claim().refusal().isEmpty())
                        .thenComparing(row -> row.claim().at(), Comparator.reverseOrder()))
                .toList();
        return new DifferingClaims(all.stream().limit(MAX_ROWS).toList(), Math.max(0, all.size() - MAX_ROWS));
    }

    /** Returns a node's last leader report, if the node belongs in this list. */
    static Optional<ClaimView> claimOf(NodeView node) {
        return node.claim()
                .filter(claim -> node.status() != NodeStatus.FAILED && !claim.matchesRegistry() && !claim.superseded());
    }
}
