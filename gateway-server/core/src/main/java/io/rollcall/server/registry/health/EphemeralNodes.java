package io.rollcall.server.registry.health;

import com.google.common.base.Suppliers;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Equivalence;
import io.rollcall.server.registry.Failures;
import io.rollcall.server.registry.Machine;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides when a cluster stops expecting an ephemeral node (H4). Either another node has taken its place, or it has
 * gone silent, as when a provider reclaims a spot machine.
 *
 * <p>The decision affects only the cluster's health. The node stays listed, and it still counts as possibly running
 * when the gateway decides whether to allow another bootstrap (B4) or to reuse the node's ID (E6).
 */
final class EphemeralNodes {
    private static final Duration EXPECTED_FOR = Duration.ofMinutes(2);

    private final NamespaceState state;
    private final IntFunction<Machine> machines;
    private final Supplier<Set<Equivalence>> readyRoles = Suppliers.memoize(this::findReadyRoles);
    private final Supplier<Instant> launchTime = Suppliers.memoize(this::findLaunchTime);

    EphemeralNodes(NamespaceState state, IntFunction<Machine> machines) {
        this.state = state;
        this.machines = machines;
    }

    /**
     * Returns the time at which the cluster stops expecting a node that is not ready, or {@link Instant#MAX} if the
     * cluster expects the node indefinitely.
     */
    Instant expectedUntil(NodeHealth health) {
        if (health.reason() != NodeHealth.Reason.NO_HEARTBEATS || !contains(health)) {
            return Instant.MAX;
        }
        Equivalence role = Equivalence.of(state.node(NodeId.of(health.id())).orElseThrow());
        Instant deadline = deadline(health);
        boolean isNeeded = role.isLeaderEligible() && (state.bootstrap().hasDisks() || isLeaderlessSince(deadline));
        return !isNeeded && readyRoles.get().contains(role) ? deadline : Instant.MAX;
    }

    /**
     * Returns whether a failed or suspected node has been replaced, either by its successor or, outside named runs, by
     * the cluster of a later epoch. That cluster must not have {@linkplain #isOutlived outlived} the node.
     */
    boolean isReplaced(NodeHealth health, Node node) {
        if (node.status() == NodeStatus.ACTIVE || !contains(health)) {
            return false;
        }
        Bootstrap bootstrap = state.bootstrap();
        if (node.epoch() != bootstrap.epoch()) {
            boolean hasLaterCluster = bootstrap.confirmed() || bootstrap.epoch() - node.epoch() > 1;
            return hasLaterCluster && node.details().run() == null && !isOutlived(node);
        }
        boolean mayLackQuorum =
                isLeaderlessSince(deadline(health)) && !readyRoles.get().isEmpty();
        return node.hasSuccessor() && !(node.role().isLeaderEligible() && (bootstrap.hasDisks() || mayLackQuorum));
    }

    /**
     * Returns whether a node that was already running when this one failed is still active. The peers of a crashed task
     * can form the next cluster although nothing was restarted.
     */
    boolean isOutlived(Node node) {
        return !Failures.precedes(state, node, launchTime.get());
    }

    boolean contains(NodeHealth health) {
        return machines.apply(health.id()).isEphemeral();
    }

    /** Returns how long a silent node is expected if the cluster does not need it, which is forever unless it is ephemeral. */
    Instant deadline(NodeHealth health) {
        return contains(health) ? health.since().plus(EXPECTED_FOR) : Instant.MAX;
    }

    /**
     * Returns whether the cluster lost its leader before {@code deadline}, and still has none. The deadline is the time
     * at which the cluster would normally stop expecting an ephemeral node that sends no heartbeats.
     *
     * <p>If the result is true, the cluster may need that node for a quorum, and so keeps expecting it. A leader that
     * is lost after the deadline must have been lost for another reason, so the node does not become expected again.
     */
    private boolean isLeaderlessSince(Instant deadline) {
        return state.leader().term() > 0
                && state.leader().leader() == null
                && state.leader().since().isBefore(deadline);
    }

    /** Returns when the oldest of the active, leader-eligible nodes outside named runs registered. */
    private Instant findLaunchTime() {
        return state.liveNodes()
                .filter(node ->
                        node.status() == NodeStatus.ACTIVE && node.role().isLeaderEligible())
                .filter(node -> node.details().run() == null)
                .map(Node::joinedAt)
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
    }

    private Set<Equivalence> findReadyRoles() {
        return state.readyNodes()
                .filter(node -> node.status() == NodeStatus.ACTIVE)
                .map(Equivalence::of)
                .collect(Collectors.toSet());
    }
}
