package io.rollcall.server.admin.view;

import io.rollcall.server.registry.NodeStatus;
import java.util.Arrays;
import java.util.BitSet;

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
public final class NodeCells {
    private final int nodesPerCell;
    private final int[] firstIds;
    private final NodeStatus[] states;
    private final BitSet leaders;

    private NodeCells(int nodesPerCell, int[] firstIds, NodeStatus[] states, BitSet leaders) {
        this.nodesPerCell = nodesPerCell;
        this.firstIds = firstIds;
        this.states = states;
        this.leaders = leaders;
    }

    /**
     * Builds the cells from nodes, which must be added in id order. Not thread-safe, and not reusable after
     * {@link #build}.
     */
    public static final class Builder {
        private final int nodesPerCell;
        private final int[] firstIds;
        private final NodeStatus[] states;
        private final BitSet leaders = new BitSet();
        private int nodes;

        /**
         * @param nodesPerCell the number of nodes per cell, at least 1
         * @param maxNodes the maximum number of nodes that will be added
         */
        public Builder(int nodesPerCell, int maxNodes) {
            if (nodesPerCell < 1) {
                throw new IllegalArgumentException("nodes per cell: " + nodesPerCell + " (expected: 1 or more)");
            }
            this.nodesPerCell = nodesPerCell;
            this.firstIds = new int[cellCount(maxNodes)];
            this.states = new NodeStatus[firstIds.length];
        }

        public Builder add(int id, NodeStatus state, boolean isLeader) {
            int cell = nodes / nodesPerCell;
            boolean isFirst = nodes % nodesPerCell == 0;
            if (isFirst) {
                firstIds[cell] = id;
            }
            if (isFirst || state.compareTo(states[cell]) > 0) {
                states[cell] = state;
            }
            if (isLeader) {
                leaders.set(cell);
            }
            nodes++;
            return this;
        }

        public NodeCells build() {
            int cells = cellCount(nodes);
            return new NodeCells(nodesPerCell, Arrays.copyOf(firstIds, cells), Arrays.copyOf(states, cells), leaders);
        }

        private int cellCount(int nodeCount) {
            return (int) (((long) nodeCount + nodesPerCell - 1) / nodesPerCell);
        }
    }

    public int nodesPerCell() {
        return nodesPerCell;
    }

    /** Returns the number of cells. */
    public int size() {
        return firstIds.length;
    }

    /** Returns the lowest id among the nodes in the given cell. */
    public int firstId(int cell) {
        return firstIds[cell];
    }

    /**
     * Returns the worst state among the nodes in the given cell. Failed is worse than suspected, which is worse than
     * active.
     */
    public NodeStatus state(int cell) {
        return states[cell];
    }

    public boolean hasLeader(int cell) {
        return leaders.get(cell);
    }
}
