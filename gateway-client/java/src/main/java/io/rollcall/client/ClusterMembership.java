package io.rollcall.client;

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
    private @Nullable NodeSession session;

    /**
     * Creates the state for a node that has not joined yet.
     *
     * @param client the client to use. It stays open when the node leaves, so the caller must close it.
     */
    public ClusterMembership(GatewayClient client) {
        this.client = client;
    }

    synchronized NodeSession join(NodeDescription description, SessionListener listener) {
        NodeSession current = session;
        if (current != null && !current.state().isTerminal()) {
            throw new IllegalStateException("node " + current.nodeId() + " has already joined the cluster");
        }
        NodeSession joined = client.register(description, listener);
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
        NodeSession current;
        synchronized (this) {
            current = session;
        }
        if (current == null) {
            throw new IllegalStateException("this node has not joined the cluster; call joinCluster() first");
        }
        return current.reportLeader(leaderId, term);
    }

    void leave() {
        NodeSession current;
        synchronized (this) {
            current = session;
            session = null;
        }
        if (current != null) {
            current.close();
        }
    }
}
