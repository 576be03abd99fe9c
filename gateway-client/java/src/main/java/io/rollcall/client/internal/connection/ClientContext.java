package io.rollcall.client.internal.connection;

import io.rollcall.client.NodeSession;
import io.rollcall.client.internal.credentials.SpiffeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Holds the objects that all sessions of one client share: the client's identity, and the {@link RetryingCalls} through
 * which they call the gateway. It also tracks the open sessions, so that closing the client can close them.
 * Thread-safe.
 */
public final class ClientContext {
    private final RetryingCalls calls;
    private final BackgroundCalls backgroundCalls;
    private final SpiffeId identity;
    private final List<NodeSession> sessions = new CopyOnWriteArrayList<>();
    private volatile DueCheck.Source updateChecks = _ -> Optional.empty();
    private volatile String failure = "";

    public ClientContext(RetryingCalls calls, BackgroundCalls backgroundCalls, SpiffeId identity) {
        this.calls = calls;
        this.backgroundCalls = backgroundCalls;
        this.identity = identity;
    }

    public RetryingCalls calls() {
        return calls;
    }

    public BackgroundCalls backgroundCalls() {
        return backgroundCalls;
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

    /** Returns the source of the checks that heartbeats carry. It has none unless the client renews its credentials. */
    public DueCheck.Source updateChecks() {
        return updateChecks;
    }

    public void setUpdateChecks(DueCheck.Source source) {
        updateChecks = source;
    }

    public void closeWithClient(NodeSession session) {
        sessions.removeIf(earlier -> earlier.state().isTerminal());
        sessions.add(session);
    }

    /**
     * Returns the failure that was passed to {@code GatewayClient.fail}, or an empty string. The client's sessions
     * report it when they deregister, so that the gateway lists the node as failed (H2).
     */
    public String failure() {
        return failure;
    }

    public void setFailure(String failure) {
        this.failure = failure;
    }

    /** Closes the sessions, and then stops the background work that their deregistrations do not need. */
    public void close() {
        sessions.forEach(NodeSession::close);
        updateChecks.stop();
        backgroundCalls.onClientClosed();
    }
}
