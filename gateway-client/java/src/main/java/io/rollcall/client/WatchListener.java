package io.rollcall.client;

import java.time.Duration;

/**
 * Receives the events of a {@link ClusterWatch}, one at a time and in order, on the watch's thread. The view does not
 * advance while a callback runs. If a callback throws anything, even an {@link Error}, the client logs it and the watch
 * continues. The client also logs a callback that blocks for three seconds.
 */
@FunctionalInterface
public interface WatchListener {
    /**
     * Called with the current view, and then with each later one. Several changes can arrive in one call, so derive
     * your state from the whole view. In particular, compare addresses as well as ids, because a node can keep its id
     * and change its address between two views.
     */
    void viewChanged(ClusterView view);

    /**
     * Called when the watch's gateway starts to report stale state because it has lost contact with etcd, and again
     * when the watch receives current state. The watch moves to a fresher gateway automatically.
     *
     * @param age the time since the state was last known to be current, or zero if the state is current again
     */
    default void stalenessChanged(Duration age) {}

    /**
     * Called once per outage, when the gateway stops responding or refuses the watch. Called a second time if a
     * transient failure turns into one that someone must fix, such as refused credentials. The watch keeps retrying.
     */
    default void outage(GatewayException cause) {}

    /** Called when the gateway responds again after an outage. */
    default void recovered() {}
}
