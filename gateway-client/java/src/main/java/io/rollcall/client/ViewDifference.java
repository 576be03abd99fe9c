package io.rollcall.client;

import org.jspecify.annotations.Nullable;

/** Tells a listener what is different between two views of a namespace. */
final class ViewDifference {
    private ViewDifference() {}

    /** @param before null: there was none */
    static void tell(@Nullable ClusterView before, ClusterView after, WatchListener listener) {
        if (before != null) {
            for (Node known : before.nodes().values()) {
                if (isLive(known) && !isLive(after.nodes().get(known.id()))) {
                    listener.nodeLeft(known);
                }
            }
        }
        for (Node node : after.nodes().values()) {
            Node known = before == null ? null : before.nodes().get(node.id());
            if (isLive(node) && !isLive(known)) {
                listener.nodeJoined(node);
            }
            if (isSuspected(node) && !isSuspected(known)) {
                listener.nodeSuspected(node);
            }
        }
        if (before == null
                ? after.leader().nodeId().isPresent()
                : !before.leader().nodeId().equals(after.leader().nodeId())
                        || before.leader().term() != after.leader().term()) {
            listener.leaderChanged(after);
        }
    }

    private static boolean isLive(@Nullable Node node) {
        return node != null && node.status() != NodeStatus.FAILED;
    }

    private static boolean isSuspected(@Nullable Node node) {
        return node != null && node.status() == NodeStatus.SUSPECTED;
    }
}
