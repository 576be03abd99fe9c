package io.rollcall.client;

import io.rollcall.client.internal.connection.ReplyObserver;
import io.rollcall.client.internal.connection.RetryingCalls;
import io.rollcall.client.internal.session.SessionLoop;
import java.time.Instant;
import java.util.Optional;

/**
 * Keeps a node registered with the gateway by sending heartbeats. The session registers again if its lease expires, the
 * gateway loses its state, or an operator resets the namespace's bootstrap state. The session ends if another process
 * registers as the same node, or if the node is evicted. To form a cluster, use a {@link ClusterMember} instead.
 *
 * <p>This class is thread-safe. Heartbeats and {@link SessionListener} callbacks run on daemon threads that all
 * sessions in the JVM share.
 */
public sealed class NodeSession implements AutoCloseable permits DiscoverySession {

    private final RetryingCalls calls;
    final SessionLoop loop;
    private final ReplyObserver observer;

    NodeSession(RetryingCalls calls, SessionLoop loop) {
        this.calls = calls;
        this.loop = loop;
        this.observer = (revision, reply) -> loop.onRevision(revision);
        calls.addObserver(observer);
    }

    /** Returns the node's id, from its certificate. */
    public int nodeId() {
        return registration().nodeId();
    }

    /** Returns the latest registration; it changes each time the session registers again. */
    public Registration registration() {
        return loop.current();
    }

    /** Returns the state of the session. */
    public SessionState state() {
        return loop.state();
    }

    /**
     * Returns the time at which the gateway became unreachable or began refusing calls, or empty if the gateway is
     * responding normally. The session keeps retrying during an outage, and the cluster itself can keep working without
     * a gateway.
     */
    public Optional<Instant> disconnectedSince() {
        return loop.disconnectedSince();
    }

    /**
     * Replaces the node's address, capabilities and metadata. Never blocks. The latest description is sent in the
     * background, and is retried during an outage or at the rate limit. If it exceeds a quota of the namespace, the
     * listener receives {@link SessionListener#updateRefused}.
     *
     * @throws IllegalStateException if the session has ended
     */
    public void update(NodeDescription description) {
        loop.update(description);
    }

    /**
     * Ends the session and deregisters the node, which takes at most about four seconds. If the gateway is unavailable,
     * this method does not throw, and the node's lease is left to expire. Does nothing if the session has already
     * ended.
     */
    @Override
    public void close() {
        calls.removeObserver(observer);
        loop.closeAndLeave();
    }
}
