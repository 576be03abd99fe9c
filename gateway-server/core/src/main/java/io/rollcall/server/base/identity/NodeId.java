package io.rollcall.server.base.identity;

import static com.google.common.base.Preconditions.checkArgument;

/** The id of a node within its namespace, from 0 to 2147483647. */
public record NodeId(int value) implements Comparable<NodeId> {
    /** The range of valid node ids, formatted for use in error messages. */
    public static final String RANGE = "0 to " + Integer.MAX_VALUE;

    /** Stands for "no node" where an id is passed as an {@code int}. Sorts before every valid id. */
    public static final int NONE = -1;

    /** @throws IllegalArgumentException if the value is out of range */
    public NodeId {
        checkArgument(value >= 0, "expected a number from %s", RANGE);
    }

    public static NodeId of(int value) {
        return new NodeId(value);
    }

    /**
     * Parses a decimal number in canonical form, that is, without a sign or leading zeros.
     *
     * @throws IllegalArgumentException if the number is not in canonical form or is out of range
     */
    public static NodeId parse(String decimal) {
        try {
            NodeId id = of(Integer.parseInt(decimal));
            if (id.toString().equals(decimal)) {
                return id;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("expected a decimal number from " + RANGE, e);
        }
        throw new IllegalArgumentException("expected a decimal number without a sign or leading zeros");
    }

    @Override
    public int compareTo(NodeId other) {
        return Integer.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Integer.toString(value);
    }
}
