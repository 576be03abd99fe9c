package io.rollcall.server.admin.view;

/** Where an event is recorded, and so whether other gateways list it too. */
public enum EventOrigin {
    /** This gateway's audit log. In a gateway cluster, the event is a change that the other gateways replicate. */
    AUDIT_LOG,
    /** This gateway's audit log, and no other gateway of its gateway cluster lists the event. */
    LOCAL,
    /** The replicated state of a gateway cluster, which does not identify callers. */
    REPLICATED
}
