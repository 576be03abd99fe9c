package io.rollcall.client;

import io.rollcall.client.internal.session.SessionEnds;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * Receives the events of a {@link NodeSession} or a {@link ClusterMember}, one at a time. With
 * {@link GatewayClient#register}, the events of the first registration are delivered on the calling thread, and later
 * events on a background thread. With {@link GatewayClient#join}, all events are delivered on a background thread.
 * Callbacks should return quickly, because a running callback delays heartbeats. If a callback throws anything, even an
 * {@link Error}, the client logs it and the session continues.
 *
 * <p>To be notified when other nodes join or leave, or when the leader changes, use a {@link WatchListener}.
 */
public interface SessionListener {

    /**
     * Called after each registration. A new registration may differ from the previous one in its epoch, in its session
     * id (incarnation), and in whether this node must bootstrap the cluster.
     */
    default void registered(Registration registration) {}

    /**
     * Called when the gateway states that the node's lease has expired, or that it has no record of the session. The
     * session then registers again, and until it has done so, other nodes do not see this node as live. An
     * {@link #outage} alone does not cause this call, because time during which the gateway is down does not count
     * against a lease (T4).
     */
    default void leaseLost() {}

    /**
     * Called when the gateway has refused an {@linkplain NodeSession#update update}, usually because of the namespace's
     * metadata quota. The update is not retried, and the node keeps its previous details.
     */
    default void updateRefused(GatewayException cause) {}

    /**
     * Called once for each certificate or token that is about to expire and has not been renewed. The warning comes one
     * day before expiry, or when a tenth of the credential's lifetime remains, whichever is later.
     *
     * @param file the credential's file. For a key store or a supplied token, this is only a description.
     */
    default void credentialsExpireSoon(Path file, Instant expiresAt) {}

    /**
     * Called once when this machine loses the IP address that the node advertises. The address is checked before each
     * heartbeat, also during an outage. The method is not called if the node advertises a host name, or an address that
     * the machine has never had, such as that of a NAT router. The node keeps advertising the address until the
     * application calls {@link NodeSession#update}.
     *
     * <p>Until then, or until the address returns, a {@link ClusterMember} is unready (B9). For any other node, the
     * cluster's status shows a warning.
     */
    default void addressLost(String host) {}

    /**
     * Called when the gateway stops responding or refuses calls. The session keeps retrying. This method is called once
     * per outage, and again if the status code or reason changes. If {@link GatewayException#isTransient} is false, the
     * problem needs action, such as renewing a token.
     */
    default void outage(GatewayException cause) {}

    /** Called when the gateway responds again after an outage. */
    default void recovered() {}

    /**
     * Called when another process has registered as this node. The application must stop acting as that node. The
     * session has ended and does not register again.
     */
    default void replaced() {}

    /** Called when the node has been evicted or revoked. The session has ended and does not register again. */
    default void evicted() {}

    /**
     * Called when the cluster that this node is a member of is no longer the namespace's cluster (B5, B7). The session
     * has ended. The application must leave that cluster before it registers as a new node.
     */
    default void epochEnded() {}

    /**
     * Returns a listener for the events after which a member must leave its cluster: {@link #epochEnded},
     * {@link #replaced} and {@link #evicted}.
     *
     * @param leave receives the reason, as a clause that can follow "because" in a log message. It must not block.
     */
    static SessionListener onEnd(Consumer<String> leave) {
        return new SessionListener() {
            @Override
            public void epochEnded() {
                leave.accept("the cluster's epoch has ended; restart the node to join the namespace's current cluster");
            }

            @Override
            public void replaced() {
                leave.accept(SessionEnds.REPLACED);
            }

            @Override
            public void evicted() {
                leave.accept("the node has been evicted or revoked");
            }
        };
    }
}
