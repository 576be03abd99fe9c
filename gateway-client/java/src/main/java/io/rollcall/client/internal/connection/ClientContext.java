package io.rollcall.client.internal.connection;

import io.rollcall.client.NodeSession;
import io.rollcall.client.internal.credentials.SpiffeId;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Holds the calls and the identity of a client, and the sessions to close with it. Thread-safe. */
public final class ClientContext {
    private final RetryingCalls calls;
    private final SpiffeId identity;
    private final List<NodeSession> sessions = new CopyOnWriteArrayList<>();
    private volatile String failure = "";

    public ClientContext(RetryingCalls calls, SpiffeId identity) {
        this.calls = calls;
        this.identity = identity;
    }

    public RetryingCalls calls() {
        return calls;
    }

    public SpiffeId identity() {
        return identity;
    }

    /** Returns the node's ID. Throws an {@link IllegalStateException} for an operator or a reader. */
    public int requireNodeId() {
        return identity.nodeId()
                .orElseThrow(() -> new IllegalStateException(
                        identity.uri() + " is not a node; this operation requires a node certificate"));
    }

    public void closeWithClient(NodeSession session) {
        sessions.removeIf(earlier -> earlier.state().isTerminal());
        sessions.add(session);
    }

    /** Returns the failure that the client's sessions report when they deregister, or an empty string (H2). */
    public String failure() {
        return failure;
    }

    public void setFailure(String failure) {
        this.failure = failure;
    }

    public void closeSessions() {
        sessions.forEach(NodeSession::close);
    }
}
