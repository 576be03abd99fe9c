package io.rollcall.server.admin.view;

/** The bootstrap phase of a namespace's cluster. */
public enum BootstrapPhase {
    /** No node has permission to create the cluster. The next node that registers will receive that permission. */
    OPEN,
    /** One node has permission to create the cluster, but it is not yet confirmed that the cluster has formed. */
    GRANTED,
    /** The cluster has formed. No node may create another cluster unless an operator resets the bootstrap state. */
    CONFIRMED
}
