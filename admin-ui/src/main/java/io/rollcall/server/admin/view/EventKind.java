package io.rollcall.server.admin.view;

/** The kinds of events. */
public enum EventKind {
    /** A change to a namespace's nodes, leader or bootstrap state. */
    CHANGE,
    /** The gateway accepted a client's connection or token. */
    ACCESS,
    /** The gateway refused a client's connection, token or call. */
    REFUSAL,
    /** A successful or failed reload of configuration, certificate or key files. */
    CONFIGURATION,
    /** Sign-ins and actions in the console. */
    CONSOLE,
    /** The gateway's startup or shutdown, or an event about the audit log itself. */
    GATEWAY
}
