package io.rollcall.server.admin.view;

import java.util.Set;

/** The kinds of events. */
public enum EventKind {
    /** A change to a namespace's nodes, leader or bootstrap state. */
    CHANGE,
    /** A user performed a permitted action in the console or through the API, or such an action failed. */
    ACTION,
    /** A machine enrolled, or the gateway removed its identity. */
    ENROLLMENT,
    /** A successful or failed reload of configuration, certificate or key files. */
    CONFIGURATION,
    /** The gateway's startup or shutdown, or an event about the audit log itself. */
    GATEWAY,
    /** The gateway accepted a client's connection or token, or started or stopped serving a namespace. */
    ACCESS,
    /** The gateway refused a client's connection, token or call. */
    REFUSAL,
    /** Sign-ins, sign-outs and refused requests in the console. */
    CONSOLE;

    public static final Set<EventKind> ALL = Set.of(values());

    /**
     * The kinds that pages list by default, which record that something was changed. The remaining kinds mainly record
     * that a caller was admitted or refused.
     */
    public static final Set<EventKind> ACTIVITY = Set.of(CHANGE, ACTION, ENROLLMENT, CONFIGURATION, GATEWAY);
}
