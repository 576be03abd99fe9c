package io.rollcall.server.admin.view;

/** The bootstrap phase of a namespace's cluster. */
public enum BootstrapPhase {
    /** No node has permission to create the cluster. The next leader-eligible node that registers will receive it. */
    OPEN,
    /** One node has permission to create the cluster, but it is not yet confirmed that the cluster has formed. */
    GRANTED,
    /**
     * The cluster has formed. No node may create another one until an operator resets the namespace or, under the
     * bootstrap policy {@code when-empty}, until all members are gone.
     */
    CONFIRMED
}
