package io.rollcall.server.registry;

import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The registry's view of leases. Thread-safe; never waits. */
public interface LeaseKeeper {

    /**
     * Records that a session was heard from.
     *
     * @param incarnationNumber from the request; 0: the implicit one
     * @return whether its lease runs; once false for a session, always false (T2). During the commit of an expiry it
     *     completes with the outcome, on the thread that determines it. Fails with a {@link
     *     io.rollcall.server.failure.RefusedException} if another gateway decides
     */
    CompletableFuture<Boolean> beat(NamespaceName namespace, NodeId node, long incarnationNumber);

    /**
     * Returns the time since a session was last heard from, whether its lease runs or not; empty: not known here, as where
     * another gateway decides.
     */
    Optional<Duration> silence(NamespaceName namespace, Session session);

    /**
     * Returns when a node was last heard from, for display. Where that is not known, its status tells: an active node is
     * heard from all the time.
     */
    Instant lastSeen(NamespaceName namespace, Node node, Instant now);
}
