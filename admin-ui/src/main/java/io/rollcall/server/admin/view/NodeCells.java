package io.rollcall.server.admin.view;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import io.rollcall.server.registry.NodeStatus;
import java.util.List;
import java.util.stream.Stream;

/**
 * The nodes of a namespace as cells of the fleet map (the console's grid of all nodes), ordered by id. In a large
 * namespace, several adjacent nodes share a cell, which shows the worst of their states. Immutable.
 *
 * <pre>
 *   nodes:               1 active     2 active, leader     3 failed     9 active
 *   one node per cell:   [ACTIVE]     [ACTIVE, leader]     [FAILED]     [ACTIVE]
 *   two nodes per cell:  [ACTIVE, leader             ]     [FAILED             ]
 * </pre>
 */
public record NodeCells(int nodesPerCell, List<Cell> cells) {
    /**
     * @param firstId the lowest id among the cell's nodes
     * @param state the worst state among them: failed is worse than suspected, which is worse than active
     */
    public record Cell(int firstId, NodeStatus state, boolean hasLeader) {
        private Cell merge(Cell next) {
            return new Cell(firstId, Comparators.max(state, next.state), hasLeader || next.hasLeader);
        }
    }

    /** @param nodes one cell for each node, in id order */
    public static NodeCells of(Stream<Cell> nodes, int nodesPerCell) {
        if (nodesPerCell < 1) {
            throw new IllegalArgumentException("nodes per cell: " + nodesPerCell + " (expected: 1 or more)");
        }
        List<Cell> cells = Streams.stream(Iterators.partition(nodes.iterator(), nodesPerCell))
                .map(adjacent -> adjacent.stream().reduce(Cell::merge).orElseThrow())
                .toList();
        return new NodeCells(nodesPerCell, cells);
    }

    public int size() {
        return cells.size();
    }
}
