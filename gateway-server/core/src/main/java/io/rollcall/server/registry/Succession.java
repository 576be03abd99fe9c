package io.rollcall.server.registry;

/** A node's part in a {@link RecordSuccessor succession}. The names of the constants are stored. */
public enum Succession {
    /**
     * The node is suspected or has failed, and another node or a {@linkplain ExcuseEarlierRuns later run} has taken its
     * place.
     */
    PREDECESSOR,
    /** The node has taken the place of another, and so cannot take that of a second one. */
    SUCCESSOR
}
