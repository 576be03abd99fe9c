package io.rollcall.server.admin.view;

/** The source from which this gateway knows an event. It determines whether other gateways list the event too. */
public enum EventOrigin {
    /**
     * The event is in this gateway's audit log. If this gateway is part of a gateway cluster, the event is a change to
     * the shared state, so the other gateways list it too.
     */
    AUDIT_LOG,
    /** The event is in this gateway's audit log, and the other gateways of the gateway cluster do not list it. */
    LOCAL,
    /**
     * This gateway derived the event from a change in the state that all gateways share. That state does not record who
     * made the change, so the event has no caller.
     */
    REPLICATED
}
