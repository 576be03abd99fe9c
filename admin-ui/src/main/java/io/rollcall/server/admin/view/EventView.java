package io.rollcall.server.admin.view;

/** How a list of events presents the records of the audit log. */
public enum EventView {
    /** Every record is an event. */
    RECORDS,
    /**
     * An action is one event, which has its outcome. The kind {@link EventKind#REFUSAL} also selects refused sign-ins,
     * API tokens and actions.
     */
    OUTCOMES,
    /** Like {@link #OUTCOMES}, but without the events of deleted namespaces, whose names may have been reused. */
    HISTORY
}
