package io.rollcall.client;

/** The state of a session. */
public enum SessionState {
    /** Registered, according to the gateway's last answer. */
    REGISTERED,
    /**
     * Registered when the gateway last answered, but it does not answer now, or refuses; {@link
     * NodeSession#disconnectedSince} says since when. The session keeps trying.
     */
    DISCONNECTED,
    /** The registration is over; the session registers again by itself. */
    REJOINING,
    /** Replaced by a later registration of the same node: over for good. */
    REPLACED,
    /** The node was removed: over for good. */
    REMOVED,
    /** Closed by its owner. */
    CLOSED;

    /** Returns whether the session is over for good. */
    public boolean isOver() {
        return this == REPLACED || this == REMOVED || this == CLOSED;
    }
}
