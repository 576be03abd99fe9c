package io.rollcall.client;

import java.time.Duration;
import java.util.List;

/**
 * Receives the events of a {@link ClusterWatch}, in order, on the watch's thread. No further messages are read while a
 * callback runs, so a listener that is too slow misses changes and receives a new snapshot instead. If a callback
 * throws anything, even an {@link Error}, the client logs it and the watch continues.
 *
 * <p>Each new view is first passed to {@link #snapshot} or {@link #changed}. The watch then compares the new view with
 * the previous one, and reports the differences through {@link #nodeJoined}, {@link #nodeLeft}, {@link #nodeSuspected}
 * and {@link #leaderChanged}. The differences are reported even if the new view came from a snapshot.
 */
public interface WatchListener {

    /**
     * Called with the initial snapshot of the namespace. This method is called again with a new snapshot whenever the
     * watch cannot resume, for example because the gateway no longer retains the changes that the watch missed. The
     * missed changes are not passed to {@link #changed}.
     */
    default void snapshot(ClusterView view) {}

    /**
     * Called when the cluster changed.
     *
     * @param changes one or more changes, in the order of their {@linkplain ClusterChange#revision revisions}
     * @param view the current view
     */
    default void changed(List<ClusterChange> changes, ClusterView view) {}

    /**
     * Called when a new node registers, or when a failed node registers again. When the watch starts, this method is
     * also called once for each existing node that has not failed.
     */
    default void nodeJoined(Node node) {}

    /** Called when a node has left, was removed or has failed. */
    default void nodeLeft(Node node) {}

    /**
     * Called when the gateway suspects that a node has failed, because the node missed heartbeats or its heartbeat
     * stream broke. The suspected node may be this client's own node.
     */
    default void nodeSuspected(Node node) {}

    /**
     * Called when the leader changes or is lost, or when the term changes. {@link ClusterView#leader} returns the new
     * leader and term.
     */
    default void leaderChanged(ClusterView view) {}

    /**
     * Called when the watch's gateway starts to report stale state because it has lost contact with etcd, and again
     * when the watch receives current state. The watch moves to a fresher gateway automatically.
     *
     * @param age the time since the state was last known to be current, or zero if the state is current again
     */
    default void stalenessChanged(Duration age) {}

    /**
     * Called once per outage, when the gateway stops responding or refuses the watch, and once more if a transient failure
     * turns into one that needs a fix. The watch keeps retrying.
     */
    default void outage(GatewayException cause) {}

    /** Called when the gateway responds again after an outage. */
    default void recovered() {}
}
