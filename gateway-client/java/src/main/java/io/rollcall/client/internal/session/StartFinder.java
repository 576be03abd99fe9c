package io.rollcall.client.internal.session;

import io.rollcall.client.ClusterStart;
import io.rollcall.client.ClusterView;
import io.rollcall.client.NodeStatus;
import io.rollcall.client.Registration;
import io.rollcall.client.internal.watch.NodeMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Decides whether a joining node must bootstrap the cluster, join its ready members, or wait (B3). The decision uses
 * the node's registration and its view of the namespace.
 */
public final class StartFinder {
    private StartFinder() {}

    /**
     * Returns whether to bootstrap or which members to join, or empty if the node must wait.
     *
     * @param isReady whether the node has already reported ready. If so, it must not bootstrap again, even if its
     *     registration shows the bootstrap grant.
     */
    public static Optional<ClusterStart> find(
            Registration registration, Optional<ClusterView> latestView, boolean isReady) {
        Optional<ClusterView> view = latestView.filter(known -> includes(known, registration));
        if (view.isPresent() && isOutdated(registration, view.get())) {
            return Optional.empty();
        }
        if (registration.bootstrap() && !isReady) {
            return Optional.of(new ClusterStart(registration.epoch(), true, false, List.of()));
        }
        return view.map(known -> known.readyMembers().stream()
                        .filter(node -> node.id() != registration.nodeId())
                        .toList())
                .filter(members -> !members.isEmpty())
                .map(members -> new ClusterStart(registration.epoch(), false, false, members));
    }

    /**
     * Returns whether two {@link ClusterStart} values concern the same cluster. Equal epochs are not enough. The
     * gateway can cancel a node's bootstrap grant without changing the epoch (B7), and the node must then join a
     * different cluster than the one that it began to create.
     */
    public static boolean isSameAttempt(ClusterStart one, ClusterStart other) {
        return one.epoch() == other.epoch() && one.bootstrap() == other.bootstrap();
    }

    /** Returns whether the view proves that the registration's session or epoch has ended. */
    public static boolean isOutdated(Registration registration, ClusterView view) {
        return includes(view, registration)
                && (view.epoch() != registration.epoch()
                        || view.find(registration.nodeId())
                                .filter(self -> self.incarnation() == registration.incarnation())
                                .isEmpty());
    }

    /**
     * Returns whether a joining node cannot proceed in this epoch, and should request the next one. If the bootstrap
     * grant is confirmed, that is the case when the cluster has no ready member. If it is not confirmed yet, that is
     * the case when the bootstrap node is suspected. Always false for a node that is not leader-eligible.
     */
    static boolean isStalled(Registration registration, ClusterView view) {
        if (!includes(view, registration)
                || isOutdated(registration, view)
                || view.find(registration.nodeId())
                        .filter(self -> self.joining() && self.leaderEligible())
                        .isEmpty()) {
            return false;
        }
        return view.bootstrapConfirmed()
                ? NodeMap.from(view.allNodes())
                        .readyMembers(view.epoch())
                        .findAny()
                        .isEmpty()
                : view.find(view.bootstrapNodeId().orElse(-1))
                        .filter(holder -> holder.status() == NodeStatus.SUSPECTED)
                        .isPresent();
    }

    static boolean hasLiveMember(ClusterView view) {
        return NodeMap.from(view.allNodes()).hasLiveMember();
    }

    /** Returns whether the view is at least as recent as the registration. */
    private static boolean includes(ClusterView view, Registration registration) {
        return view.revision().registryId().equals(registration.revision().registryId())
                && view.revision().number() >= registration.revision().number();
    }

    /**
     * Describes what a joining node is waiting for, in words that complete the sentence "The node is waiting for".
     *
     * @param obstacle the gateway's reason for not starting the next epoch yet, if the node has requested that epoch
     */
    public static String describeWait(ClusterView view, int nodeId, Optional<String> obstacle) {
        boolean hasBegun = view.bootstrapConfirmed() || view.bootstrapNodeId().isPresent();
        if (hasBegun
                && view.find(nodeId)
                        .filter(self -> !self.run().equals(view.run()))
                        .isPresent()) {
            return "the end of " + view.run().map(name -> "run " + name).orElse("the unnamed run")
                    + obstacle.map(text -> ", which is waiting for " + text).orElse("");
        }
        if (obstacle.isPresent()) {
            return obstacle.get();
        }
        if (!view.bootstrapConfirmed()) {
            OptionalInt holder = view.bootstrapNodeId();
            return (holder.isPresent() ? "node " + holder.getAsInt() : "a node") + " to bootstrap the cluster";
        }
        return "a ready member of epoch " + view.epoch();
    }
}
