package io.rollcall.server.registry.health;

import java.util.Locale;

/** The health of a namespace's cluster, worst first. {@link ClusterHealth} has the rules. */
public enum Health {
    /** The cluster should be running, but cannot serve. */
    DOWN,
    /** The cluster serves, but a node or the leader is missing, a node keeps failing, or two nodes claim to lead. */
    DEGRADED,
    /**
     * The gateway cannot judge the cluster's health, because its copy of the state may be outdated, because it
     * cannot write to the store, or because it cannot read the namespace's data (H3).
     */
    UNKNOWN,
    /**
     * No node has failed, but the cluster is still assembling. Either some nodes are joining for the first time, or the
     * next run is about to start, or a torchrun job is between rounds.
     */
    FORMING,
    /** Every expected node is ready. */
    HEALTHY,
    /** No node is expected. */
    EMPTY;

    /** Returns the name in lower case. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
