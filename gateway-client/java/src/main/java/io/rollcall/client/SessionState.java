package io.rollcall.client;

/** The state of a session. */
public enum SessionState {
    /** The node is registered, according to the gateway's latest response. */
    REGISTERED,
    /**
     * The node was registered when the gateway last responded, but the gateway is now unreachable or refusing calls.
     * The session keeps retrying. {@link NodeSession#disconnectedSince} returns the time at which the outage began.
     */
    DISCONNECTED,
    /** The registration is no longer valid, and the session is registering again automatically. */
    REJOINING,
    /** A later registration of the same node replaced this session. This state is terminal. */
    REPLACED,
    /** The node was evicted or revoked. This state is terminal. */
    EVICTED,
    /**
     * The node is a member of a cluster whose epoch has ended, usually because an operator reset the namespace. This
     * state is terminal.
     */
    EPOCH_ENDED,
    /** The application closed the session. This state is terminal. */
    CLOSED;

    /** Returns whether the session has ended permanently. */
    public boolean isTerminal() {
        return this == REPLACED || this == EVICTED || this == EPOCH_ENDED || this == CLOSED;
    }
}
