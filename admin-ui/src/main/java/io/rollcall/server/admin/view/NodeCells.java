package io.rollcall.server.admin.view;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import io.rollcall.protocol.NodeState;
import java.util.List;
import java.util.stream.Stream;

/**
 * The nodes of a namespace as cells of the fleet map (the console's grid of all nodes), ordered by id. In a large
 * namespace, several adjacent nodes share a cell, which shows the worst of their states. Immutable.
 *
 * <pre>
 *   nodes:               1 ready      2 ready,  leader     3 failed     9 ready
 *   one node per cell:   [READY]      [READY, leader]      [FAILED]     [READY]
 *   two nodes per cell:  [READY,  leader             ]     [FAILED             ]
 * </pre>
 */
public record NodeCells(int nodesPerCell, List<Cell> cells) {
    /**
     * A cell for one or more nodes with adjacent IDs.
     *
     * @param firstId the lowest id among the cell's nodes
     * @param state the worst of the nodes' states, which is the one that {@link NodeState} declares last
     */
    public record Cell(int firstId, NodeState state, boolean hasLeader) {
        private Cell merge(Cell next) {
            return new Cell(firstId, Comparators.max(state, next.state), hasLeader || next.hasLeader);
        }
    }

    /** @param nodes one cell for each node, in id order */
    public static NodeCells of(Stream<Cell> nodes, int nodesPerCell) {
        checkArgument(nodesPerCell >= 1, "nodes per cell: %s (expected: 1 or more)", nodesPerCell);
        List<Cell> cells = Streams.stream(Iterators.partition(nodes.iterator(), nodesPerCell))
                .map(adjacent -> adjacent.stream().reduce(Cell::merge).orElseThrow())
                .toList();
        return new NodeCells(nodesPerCell, cells);
    }

    public int size() {
        return cells.size();
    }
}
