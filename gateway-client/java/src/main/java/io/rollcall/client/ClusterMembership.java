package io.rollcall.client;

import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state that the {@link GatewayDiscovery} mixin needs: the node's client and, after the node has joined, the
 * node's session. Thread-safe.
 */
public final class ClusterMembership {
    private final GatewayClient client;
    private @Nullable DiscoverySession session;

    /**
     * Creates the state for a node that has not joined yet.
     *
     * @param client the client to use. It stays open when the node leaves, so the caller must close it.
     */
    public ClusterMembership(GatewayClient client) {
        this.client = client;
    }

    synchronized DiscoverySession join(NodeDescription description, SessionListener listener) {
        DiscoverySession current = session;
        if (current != null && !current.state().isTerminal()) {
            throw new IllegalStateException("node " + current.nodeId() + " has already joined the cluster");
        }
        DiscoverySession joined = client.register(
                description,
                listener,
                GatewayClient.DEFAULT_REGISTRATION_TIMEOUT,
                new SystemScheduler(),
                new SecureRandom(),
                DiscoverySession::new);
        session = joined;
        return joined;
    }

    List<Node> nodes() {
        return client.nodes().nodes();
    }

    Optional<Node> leader() {
        return client.leader().leader();
    }

    synchronized boolean isBootstrap() {
        return session != null && session.isBootstrap();
    }

    LeaderReport reportLeader(int leaderId, OptionalLong term) {
        DiscoverySession current;
        synchronized (this) {
            current = session;
        }
        if (current == null) {
            throw new IllegalStateException("this node has not joined the cluster; call joinCluster() first");
        }
        return current.reportLeader(leaderId, term);
    }

    void leave() {
        DiscoverySession current;
        synchronized (this) {
            current = session;
            session = null;
        }
        if (current != null) {
            current.close();
        }
    }
}
