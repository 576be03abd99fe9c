package io.rollcall.client.internal.session;

import io.rollcall.client.SessionState;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Explains why a session has ended. Thread-safe. */
public final class SessionEnds {
    /** The cause of the state {@link SessionState#REPLACED}, and its remedy. */
    public static final String REPLACED = "another process has registered as this node. Two processes may share one"
            + " credentials directory; give each its own, or only a join token";

    private static final String REPLACED_IN_PROCESS = "another client of this process has registered as this node."
            + " Clients with the same credentials or join token are one node; close the earlier client first, or enroll"
            + " each in its own directory";

    /** The latest open session of each identity in this process. */
    private static final Map<String, SessionEnds> LATEST = new ConcurrentHashMap<>();

    private final String identity;
    private volatile boolean hasLocalRival;

    /** Call this when a session begins, and {@link #close} when it has ended. */
    SessionEnds(String identity) {
        this.identity = identity;
        SessionEnds earlier = LATEST.put(identity, this);
        if (earlier != null) {
            earlier.hasLocalRival = true;
        }
    }

    /** Returns a colon and the cause of a terminal state, or an empty string if the state explains itself. */
    String cause(SessionState state) {
        return state == SessionState.REPLACED ? ": " + (hasLocalRival ? REPLACED_IN_PROCESS : REPLACED) : "";
    }

    void close() {
        LATEST.remove(identity, this);
    }
}
