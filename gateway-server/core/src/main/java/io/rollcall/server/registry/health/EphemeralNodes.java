package io.rollcall.server.registry.health;

import com.google.common.base.Suppliers;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Machine;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides when a cluster stops expecting a silent ephemeral node, such as a spot machine that was taken away (H4). This
 * affects only the health. The node stays listed, and its silence still proves nothing to a bootstrap (B4, E6).
 */
final class EphemeralNodes {
    private static final Duration EXPECTED_FOR = Duration.ofMinutes(2);

    private final NamespaceState state;
    private final IntFunction<Machine> machines;
    private final Supplier<Set<Role>> readyRoles = Suppliers.memoize(this::findReadyRoles);

    /** Nodes with the same role can take each other's place. */
    private record Role(boolean isLeaderEligible, Set<String> capabilities) {
        static Role of(Node node) {
            List<String> capabilities = node.details().capabilities();
            return new Role(node.role().isLeaderEligible(), Set.copyOf(capabilities));
        }
    }

    EphemeralNodes(NamespaceState state, IntFunction<Machine> machines) {
        this.state = state;
        this.machines = machines;
    }

    /** Returns the time from which a listed node is no longer expected in this state, or {@link Instant#MAX}. */
    Instant expectedUntil(NodeHealth health) {
        if (health.reason() != NodeHealth.Reason.NO_HEARTBEATS
                || !machines.apply(health.id()).isEphemeral()) {
            return Instant.MAX;
        }
        Role role = Role.of(state.node(NodeId.of(health.id())).orElseThrow());
        Instant deadline = health.since().plus(EXPECTED_FOR);
        boolean isNeeded = role.isLeaderEligible() && (state.bootstrap().hasDisks() || isLeaderlessSince(deadline));
        return !isNeeded && readyRoles.get().contains(role) ? deadline : Instant.MAX;
    }

    /**
     * Members that could not elect a leader by the deadline may have lost their quorum with the node. If the leader is
     * lost only after the deadline, that has another cause, and the node is not expected again.
     */
    private boolean isLeaderlessSince(Instant deadline) {
        return state.leader().term() > 0
                && state.leader().leader() == null
                && state.leader().since().isBefore(deadline);
    }

    private Set<Role> findReadyRoles() {
        return state.readyNodes()
                .filter(node -> node.status() == NodeStatus.ACTIVE)
                .map(Role::of)
                .collect(Collectors.toSet());
    }
}
