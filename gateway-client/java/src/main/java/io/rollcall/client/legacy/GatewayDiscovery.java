package io.rollcall.client.legacy;

import io.rollcall.client.GatewayClient;
import io.rollcall.client.LeaderReport;
import io.rollcall.client.Node;
import io.rollcall.client.NodeDescription;
import io.rollcall.client.Registration;
import io.rollcall.client.SessionListener;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A mixin that adds gateway-based discovery to an existing node class. The class needs only one additional field:
 *
 * <pre>{@code
 * class RaftNode implements GatewayDiscovery {
 *     private final ClusterMembership membership;
 *
 *     RaftNode(GatewayClient client) {
 *         membership = new ClusterMembership(client);
 *     }
 *
 *     public ClusterMembership membership() {
 *         return membership;
 *     }
 *
 *     void start() {
 *         joinCluster(NodeDescription.of("10.0.0.7", 5000));
 *         System.out.println(isBootstrapNode() ? "bootstrap the cluster" : "join " + clusterNodes());
 *     }
 * }
 * }</pre>
 *
 * <p>To keep the node's existing ID, build the client with {@code GatewayClient.builder().nodeId(id).build()}. To
 * report crashes, install {@link GatewayClient#exitWithFailure} and a shutdown hook.
 *
 * <p>When a leader whose lease has expired registers again, it may be reported as the leader again, even if another
 * node has led in the meantime. To correct that, report the result of every election. Retry a failed report as long as
 * the node that it names is still the leader.
 *
 * <p>The bootstrap node confirms its grant as soon as it has registered (B3). Even if its process then pauses, the
 * gateway does not pass the grant to another node, which would create a second cluster.
 *
 * <p>Under the bootstrap policy {@code once}, another cluster can start only after an operator resets the namespace.
 *
 * <p>Under the policy {@code when-empty}, the next cluster starts when the previous members are gone (B4). The node
 * that starts it must have a {@link ClusterMembership} that has never joined a cluster. A node sees only the nodes of
 * its own cluster, and not those that are waiting for the next one.
 *
 * <p>New code should use {@link GatewayClient#join} instead of this interface.
 *
 * <p>All methods are thread-safe. A method that calls the gateway is blocking, and throws the same exceptions as the
 * methods of {@link GatewayClient}.
 */
public interface GatewayDiscovery {

    /** Returns the object that holds this node's client and session. Must return the same instance every time. */
    ClusterMembership membership();

    /**
     * Registers the node, and keeps it registered until it leaves.
     *
     * <p>Under the policy {@code when-empty}, a new node also waits until it has the bootstrap grant or can join a
     * ready member. If that takes more than about 30 seconds, this method throws a transient
     * {@link io.rollcall.client.GatewayException}, but the node stays registered. Call this method again to keep
     * waiting, or call {@link #leaveCluster} to give up.
     *
     * @throws IllegalStateException if this node has already joined
     * @throws IllegalArgumentException if the description names a run
     */
    default DiscoverySession joinCluster(NodeDescription description) {
        return joinCluster(description, new SessionListener() {});
    }

    /** Like {@link #joinCluster(NodeDescription)}, but also notifies the listener of session events. */
    default DiscoverySession joinCluster(NodeDescription description, SessionListener listener) {
        return membership().join(description, listener);
    }

    /**
     * Joins like {@link #joinCluster(NodeDescription)}, and returns what the node needs in order to create or join its
     * cluster. The result comes with the registration, so it needs no further call that could fail.
     */
    default ClusterInfo discoverCluster(NodeDescription description) {
        DiscoverySession session = joinCluster(description);
        Registration found = session.registration();
        return new ClusterInfo(session.isBootstrap(), found.members(), found.leader(), found.revision());
    }

    /**
     * Returns the namespace's nodes, including this node if it has joined. Failed nodes are omitted.
     */
    default List<Node> clusterNodes() {
        return membership().client().nodes().nodes().stream()
                .filter(membership()::isVisible)
                .toList();
    }

    /**
     * Returns the cluster's leader, as reported to the gateway by the cluster's nodes, or empty if no leader is known.
     */
    default Optional<Node> clusterLeader() {
        return membership().client().leader().leader().filter(membership()::isVisible);
    }

    /**
     * Returns whether this node's latest registration made it the bootstrap node (the node that creates the cluster).
     */
    default boolean isBootstrapNode() {
        return membership().isBootstrap();
    }

    /**
     * Reports to the gateway which node is the cluster's leader.
     *
     * @param term the Raft term in which the leader was elected, at least 1, or empty if the cluster has no terms
     * @throws IllegalStateException if this node has not joined
     */
    default LeaderReport reportLeader(int leaderId, OptionalLong term) {
        return membership().session().reportLeader(leaderId, term);
    }

    /**
     * Closes the session and deregisters the node. If the gateway is unreachable, this method does not throw, and the
     * node {@linkplain io.rollcall.client.ClusterMember#close deregisters in the background}. Call it even if the
     * session has ended, once the node has stopped serving.
     */
    default void leaveCluster() {
        membership().leave();
    }
}
