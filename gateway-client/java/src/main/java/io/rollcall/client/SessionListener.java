package io.rollcall.client;

import java.nio.file.Path;
import java.time.Instant;

/**
 * Receives the events of a session, one at a time; the first ones on the registering thread. Return soon, since
 * heartbeats wait. Exceptions are logged and the session continues. A {@link WatchListener} receives those of the cluster:
 * nodes that join, leave or are suspected, and new leaders.
 */
public interface SessionListener {

    /** Called after each registration; the bootstrap flag, epoch and incarnation may have changed. */
    default void registered(Registration registration) {}

    /**
     * Called after {@link #registered} if this node is told to found the cluster; all others join. It may happen at a later
     * registration too, when the cluster was reset or the first founder was lost.
     */
    default void becameBootstrap(Registration registration) {}

    /**
     * Called for each heartbeat that was not acknowledged, also by another address. The node's lease lasts for {@link
     * Registration#nodeTimeout} after the last one that was.
     */
    default void heartbeatLost(GatewayException why) {}

    /**
     * Called once for a certificate or token that nobody has renewed although less than a tenth of its time is left, a day
     * at most.
     */
    default void credentialsEndSoon(Path file, Instant end) {}

    /**
     * Called when the gateway does not answer or refuses; the session keeps trying. Called once per outage, and again
     * if the code or reason changes. A refusal ({@link GatewayException#isTransient} is false) needs action, such as
     * renewing a token.
     */
    default void outage(GatewayException why) {}

    /** Called when the gateway answers again. */
    default void recovered() {}

    /**
     * Called when another process registered as this node: stop acting as it. The session is over and does not register
     * again.
     */
    default void replaced() {}

    /** Called when the node was removed. The session is over and does not register again. */
    default void removed() {}
}
