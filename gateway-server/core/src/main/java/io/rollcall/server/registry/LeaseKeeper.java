package io.rollcall.server.registry;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The lease operations that the registry needs. Implementations are thread-safe and never block. */
public interface LeaseKeeper {

    /**
     * Records a heartbeat from a session and renews its lease.
     *
     * @param incarnationNumber the incarnation number (session id) from the request, or 0 if the request had none
     * @return a future that yields true if the lease was renewed, or false if the session has ended. Once the result is
     *     false for a session, it stays false (T2). If the session's expiry is being committed, the future completes
     *     only after that commit has succeeded or failed. In that case, the future's callbacks run on the thread that
     *     handles the commit's result. The future fails with a {@link io.rollcall.server.error.RefusedException} if
     *     another gateway owns the namespace
     */
    CompletableFuture<Boolean> renew(NamespaceName namespace, NodeId node, long incarnationNumber);

    /**
     * Returns the time since the session's last heartbeat, even if its lease has expired. Returns empty if this gateway
     * does not know that time, for example because another gateway owns the namespace.
     */
    Optional<Duration> timeSinceHeartbeat(NamespaceName namespace, Session session);

    /**
     * Returns the time of the node's last heartbeat, for display. If that time is not available, it is estimated from
     * the node's status: an active node is assumed to have just sent a heartbeat.
     */
    Instant lastSeen(NamespaceName namespace, Node node, Instant now);
}
