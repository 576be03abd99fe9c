package io.rollcall.client;

import java.time.Instant;
import java.util.Optional;

/**
 * Keeps a node registered with the gateway by sending heartbeats. The session registers again if its lease expires, the
 * gateway loses its state, or an operator resets the namespace's bootstrap state. The session ends if another process
 * registers as the same node, or if the node is evicted. To form a cluster, use a {@link ClusterMember} instead.
 *
 * <p>All methods are thread-safe. Heartbeats and {@link SessionListener} callbacks run on daemon threads that all
 * sessions in the JVM share. Only Rollcall implements this interface, which may gain methods.
 */
public interface NodeSession extends AutoCloseable {

    /** Returns the node's id, from its certificate. */
    int nodeId();

    /** Returns the latest registration; it changes each time the session registers again. */
    Registration registration();

    /** Returns the state of the session. */
    SessionState state();

    /**
     * Returns the time at which the gateway became unreachable or began refusing calls, or empty if the gateway is
     * responding normally. The session keeps retrying during an outage, and the cluster itself can keep working without
     * a gateway.
     */
    Optional<Instant> disconnectedSince();

    /**
     * Replaces the node's address, capabilities and metadata. Never blocks. The latest description is sent in the
     * background, and is retried during an outage. Once the node has hit its rate limit, its updates are sent two
     * seconds apart. If the description exceeds a quota of the namespace, the listener receives
     * {@link SessionListener#updateRefused}.
     *
     * @throws IllegalStateException if the session has ended
     */
    void update(NodeDescription description);

    /**
     * Ends the session and deregisters the node, which takes at most about four seconds. If the gateway is unavailable,
     * this method does not throw, and the node's lease is left to expire. Does nothing if the session has already
     * ended. A leader-eligible legacy node may {@linkplain ClusterMember#close deregister in the background} in both
     * cases.
     */
    @Override
    void close();
}
