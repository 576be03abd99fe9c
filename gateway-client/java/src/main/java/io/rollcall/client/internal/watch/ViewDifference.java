package io.rollcall.client.internal.watch;

import io.rollcall.client.ClusterView;
import io.rollcall.client.Node;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.WatchListener;
import io.rollcall.client.internal.concurrent.Callbacks;
import org.jspecify.annotations.Nullable;

/** Compares two views of a namespace, and notifies a listener of any changes to the nodes or the leader. */
final class ViewDifference {
    private ViewDifference() {}

    /** @param before the previous view, or null if {@code after} is the first view */
    static void notifyListener(@Nullable ClusterView before, ClusterView after, WatchListener listener) {
        if (before != null) {
            for (Node previous : before.allNodes().values()) {
                if (isLive(previous) && !isLive(after.allNodes().get(previous.id()))) {
                    Callbacks.notifyWatch(() -> listener.nodeLeft(previous));
                }
            }
        }
        for (Node node : after.allNodes().values()) {
            Node previous = before == null ? null : before.allNodes().get(node.id());
            if (isLive(node) && !isLive(previous)) {
                Callbacks.notifyWatch(() -> listener.nodeJoined(node));
            }
            if (isSuspected(node) && !isSuspected(previous)) {
                Callbacks.notifyWatch(() -> listener.nodeSuspected(node));
            }
        }
        if (before == null
                ? after.leader().nodeId().isPresent()
                : !before.leader().nodeId().equals(after.leader().nodeId())
                        || before.leader().term() != after.leader().term()) {
            Callbacks.notifyWatch(() -> listener.leaderChanged(after));
        }
    }

    private static boolean isLive(@Nullable Node node) {
        return node != null && node.isLive();
    }

    private static boolean isSuspected(@Nullable Node node) {
        return node != null && node.status() == NodeStatus.SUSPECTED;
    }
}
