package io.rollcall.server.admin.namespace;

import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.NodeHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The diagram of a small namespace. The nodes are on a ring, clockwise in id order from the top. No lines connect
 * them, because the gateway knows nothing about the network between them. Lengths are in SVG user units, with the
 * origin at the center of the ring.
 *
 * @param leader the leader, or empty if there is none
 * @param radius the radius of a node's marker
 * @param hasLabels whether there is space to show node ids
 */
public record RingDiagram(List<Mark> marks, Optional<Mark> leader, double radius, boolean hasLabels) {
    /** The maximum number of positions on the ring. A larger namespace is drawn as a grid of cells instead. */
    static final int MAX_POSITIONS = 48;

    public static final int RING_RADIUS = 72;
    /** The size of the leader's marker relative to the others. */
    public static final double LEADER_SCALE = 1.45;

    private static final double MAX_MARK_RADIUS = 9;
    private static final int MAX_LABELS = 24;
    private static final double LABEL_DISTANCE = 12;

    /** A node's marker on the ring. Its id label is centered at {@code labelX} and {@code labelY}. */
    public record Mark(NodeRow node, boolean isLeader, String x, String y, String labelX, String labelY) {

        public String title() {
            return "node " + node.identity().name()
                    + node.name().map(name -> " (" + name + ")").orElse("") + ", " + node.state()
                    + (isLeader ? ", leader" : "")
                    + node.registration()
                            .flatMap(listed -> listed.claim())
                            .map(claim -> "; reported leader: node " + claim.leaderId()
                                    + (claim.term() > 0 ? ", term " + claim.term() : ""))
                            .orElse("");
        }

        /** Returns whether the node's latest leader report differs from the gateway's record. */
        public boolean reportDiffers() {
            return node.registration().flatMap(DifferingClaims::claimOf).isPresent();
        }
    }

    /** Returns whether the nodes fit on the ring. */
    static boolean fits(ClusterHealth cluster) {
        return cluster.total() <= MAX_POSITIONS
                && RingPositions.of(cluster.nodes().map(NodeHealth::id).toList())
                                .count()
                        <= MAX_POSITIONS;
    }

    /** Creates the diagram by placing each node at its position on the ring. {@code rows} must be sorted by id. */
    static RingDiagram of(List<NodeRow> rows) {
        List<NodeRow> nodes =
                rows.stream().filter(row -> row.health().isPresent()).toList();
        List<Integer> ids =
                nodes.stream().map(row -> row.health().orElseThrow().id()).toList();
        RingPositions positions = RingPositions.of(ids);
        double radius = Math.min(MAX_MARK_RADIUS, Math.PI * RING_RADIUS / Math.max(1, positions.count()) * 0.72);
        List<Mark> marks = new ArrayList<>();
        for (int index = 0; index < nodes.size(); index++) {
            NodeRow node = nodes.get(index);
            boolean isLeader = node.registration().filter(NodeView::leader).isPresent();
            double angle = 2 * Math.PI * positions.of(ids.get(index), index) / positions.count() - Math.PI / 2;
            double labelRadius = RING_RADIUS + radius * (isLeader ? LEADER_SCALE : 1) + LABEL_DISTANCE;
            marks.add(new Mark(
                    node,
                    isLeader,
                    number(RING_RADIUS * Math.cos(angle)),
                    number(RING_RADIUS * Math.sin(angle)),
                    number(labelRadius * Math.cos(angle)),
                    number(labelRadius * Math.sin(angle))));
        }
        return new RingDiagram(
                marks, marks.stream().filter(Mark::isLeader).findFirst(), radius, positions.count() <= MAX_LABELS);
    }

    /** Formats a length or coordinate with one decimal, for use in an SVG attribute. */
    public static String number(double length) {
        return String.format(Locale.ROOT, "%.1f", length);
    }
}
