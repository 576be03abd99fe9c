package io.rollcall.server.admin.namespace;

import java.util.List;

/**
 * Assigns each node a position in a {@link RingDiagram}, which draws a namespace's nodes in a circle. A position is
 * derived from the node's id, so a node usually stays in place when others join or leave:
 *
 * <pre>
 *   ids 11, 12, 14       ─► positions 0, 1, 3   (position 2 is left free for id 13)
 *   ids 7, 4000, 90211   ─► positions 0, 1, 2   (sparse ids are placed in order, without gaps)
 * </pre>
 *
 * @param base the id at position 0, or {@link #SPARSE} if the ids are sparse
 * @param count the number of positions, including gaps
 */
record RingPositions(int base, int count) {
    /**
     * The largest range of node ids, from lowest to highest, that is drawn without padding. A larger range is extended
     * at both ends until its size is a multiple of {@link #STEP}. With this padding, adding or removing a node rarely
     * moves the other nodes.
     */
    private static final int MAX_UNPADDED_RANGE = 24;

    private static final int STEP = 8;

    private static final int SPARSE = -1;

    /** Assigns a position on the ring to each node. {@code ids} must be sorted. */
    static RingPositions of(List<Integer> ids) {
        if (ids.isEmpty()) {
            return new RingPositions(0, 0);
        }
        int first = ids.getFirst();
        long range = (long) ids.getLast() - first + 1;
        if (range > 2L * ids.size() + STEP) {
            return new RingPositions(SPARSE, ids.size());
        }
        if (range <= MAX_UNPADDED_RANGE) {
            return new RingPositions(first, (int) range);
        }
        int base = first == 0 ? 0 : (first - 1) / STEP * STEP + 1;
        return new RingPositions(base, (int) ((range + first - base + STEP - 1) / STEP * STEP));
    }

    /** Returns a node's position on the ring. {@code index} is the node's index in the list of nodes sorted by id. */
    int of(int id, int index) {
        return base == SPARSE ? index : id - base;
    }
}
