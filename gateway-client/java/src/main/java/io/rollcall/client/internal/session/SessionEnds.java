package io.rollcall.client.internal.session;

import io.rollcall.client.SessionState;

/** The texts that explain why a session has ended. */
public final class SessionEnds {
    /** The cause of the state {@link SessionState#REPLACED}, and its remedy. */
    public static final String REPLACED = "another process has registered as this node. Two processes may share one"
            + " credentials directory; give each its own, or only a join token";

    private SessionEnds() {}

    /** Returns the message for a session that is in a terminal state. */
    public static String describe(int nodeId, SessionState state) {
        return "the session of node " + nodeId + " has ended with state " + state
                + (state == SessionState.REPLACED ? ": " + REPLACED : "");
    }
}
