package io.rollcall.client;

import java.util.List;

/**
 * Receives the events of a {@link ClusterWatch}, in order, on the watch's own thread. While a listener works, the
 * gateway waits; one that works for too long misses changes and gets a new snapshot. Exceptions are logged and the
 * watch continues.
 *
 * <p>{@link #taken} and {@link #changed} tell of each view. The events of nodes and of the leader come after them, and say
 * what is different from the view before, also where a snapshot stands between the two.
 */
public interface WatchListener {

    /**
     * Called with a new snapshot: at first, and when the gateway no longer had the changes in between. These changes
     * are not reported one by one.
     */
    default void taken(ClusterView view) {}

    /**
     * Called when the cluster changed.
     *
     * @param changes at least one, each one revision higher than the previous one, also across calls
     * @param view the current view
     */
    default void changed(List<ClusterChange> changes, ClusterView view) {}

    /** Called for each live node of the first view, and later for each that registered after it was not there, or had failed. */
    default void nodeJoined(Node node) {}

    /** Called when a node has left, was removed or has failed. */
    default void nodeLeft(Node node) {}

    /** Called when the gateway suspects a node, which may be this one: it is silent, or its stream broke. */
    default void nodeSuspected(Node node) {}

    /** Called when another node leads, nobody does any more, or the term is another; {@link ClusterView#leader} has both. */
    default void leaderChanged(ClusterView view) {}

    /** Called once per outage, when the gateway does not answer or refuses; the watch keeps trying. */
    default void outage(GatewayException why) {}

    /** Called when the gateway answers again. */
    default void recovered() {}
}
