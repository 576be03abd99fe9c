package io.rollcall.server.registry;

/**
 * How a cluster keeps its state and recovers. The kind selects the rules for the cluster's health, and the advice for
 * its operators. {@link Software#of} derives the kind from a node's registration. The names of the constants are
 * stored, and must not change.
 */
public enum ClusterKind {
    /**
     * A cluster of servers under {@code rollcall run} that works only while a majority of its members is running, such
     * as etcd. When the majority is lost, the remaining members become unready.
     */
    SUPERVISED,
    /**
     * A cluster of servers under {@code rollcall run} that, after all members have stopped, restarts from the member
     * with the most recent data. Galera is an example.
     */
    SELF_RECOVERING,
    /**
     * Programs that embed a consensus library, such as Ratis, and keep its state on disk. Their nodes still report that
     * they are ready after the cluster has lost its majority.
     */
    EMBEDDED_RAFT,
    /** A torchrun job. It normally has no leader while its agents are gathering for a round or are finishing. */
    TORCHRUN,
    /** Any other nodes without disks, such as a gossip cluster or a set of services. */
    IN_MEMORY;

    /** Returns whether the members run under {@code rollcall run}, each with a volume. */
    public boolean isSupervised() {
        return this == SUPERVISED || this == SELF_RECOVERING;
    }

    /** Returns whether the cluster stops serving when it loses half of its members. */
    public boolean needsQuorum() {
        return isSupervised() || this == EMBEDDED_RAFT;
    }
}
