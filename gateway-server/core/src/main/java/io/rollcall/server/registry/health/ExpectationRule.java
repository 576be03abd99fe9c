package io.rollcall.server.registry.health;

import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.Bootstrap;
import io.rollcall.server.registry.Departure;
import io.rollcall.server.registry.Machine;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.health.NodeHealth.Reason;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * Decides which of the nodes that are not ready a cluster still expects (H1, H4). These functions perform no I/O and
 * read no clock. For example, assume that node 3 of a cluster without disks has crashed:
 *
 * <ul>
 * <li>If it reported its failure, it is expected until a later run has finished without one, or it is no longer listed.
 * <li>If it went silent, it is expected until the other members have finished, or new ones have formed a cluster.
 * <li>If it went silent in a named run, it counts like a reported failure, because that run's result may be incomplete.
 * <li>If it is ephemeral, and so cannot return, it is expected only until it is replaced; see {@link EphemeralNodes}.
 * </ul>
 */
final class ExpectationRule {
    private final NamespaceState state;
    private final EphemeralNodes ephemeral;
    private final Instant now;

    /** What an expected node means to the present cluster. */
    enum Standing {
        /** A leader-eligible node, without which the cluster may be down. */
        ELIGIBLE,
        /** A node that is not leader-eligible. */
        SERVICE,
        /** A node that failed in another epoch or run. It degrades the cluster, but is not part of its quorum. */
        FAILED_ELSEWHERE
    }

    /**
     * A node that is expected, but not ready.
     *
     * @param until when the cluster stops expecting the node, even if the namespace does not change
     */
    record Expected(NodeHealth node, Standing standing, Instant until) {}

    ExpectationRule(NamespaceState state, IntFunction<Machine> machines, Instant now) {
        this.state = state;
        this.ephemeral = new EphemeralNodes(state, machines);
        this.now = now;
    }

    /** Returns the expected nodes among the given ones, in the same order. */
    List<Expected> select(Collection<NodeHealth> notReady) {
        List<Expected> expected = notReady.stream()
                .flatMap(node -> decide(node).stream())
                .filter(node -> now.isBefore(node.until()))
                .toList();
        return finishedAt(expected)
                .map(end -> expected.stream().filter(it -> !isExcused(it, end)).toList())
                .orElse(expected);
    }

    /** Applies the rules for a single node. The first that matches decides. */
    private Optional<Expected> decide(NodeHealth health) {
        NodeId id = NodeId.of(health.id());
        if (NodeHealth.missingMember(state, id).isPresent()) {
            return Optional.of(new Expected(health, Standing.ELIGIBLE, Instant.MAX));
        }
        Node node = state.node(id).orElseThrow();
        boolean isSuperseded =
                node.hasSuccessor() && node.epoch() != state.bootstrap().epoch();
        if (isSuperseded || ephemeral.isReplaced(health, node)) {
            return Optional.empty();
        } else if (!isOfAnotherCluster(node)) {
            return Optional.of(new Expected(health, standingOf(node), ephemeral.expectedUntil(health)));
        } else if (node.isLive() || hadDisk(state, id)) {
            return Optional.empty(); // The node waits for its run, or an operator has given up its data.
        } else if (health.reason() == Reason.REPORTED_FAILURE) {
            return Optional.of(new Expected(health, Standing.FAILED_ELSEWHERE, Instant.MAX));
        } else if (node.details().run() != null
                || (node.epoch() != state.bootstrap().epoch() && ephemeral.isOutlived(node))) {
            return Optional.of(new Expected(health, Standing.FAILED_ELSEWHERE, ephemeral.deadline(health)));
        }
        return Optional.empty();
    }

    /** A service or a joining node belongs to no epoch's cluster, so it stays expected when the next one begins. */
    private Standing standingOf(Node node) {
        Bootstrap bootstrap = state.bootstrap();
        if (!node.isLive() && node.epoch() != bootstrap.epoch() && !bootstrap.isOpen()) {
            return Standing.FAILED_ELSEWHERE;
        }
        return node.role().isLeaderEligible() ? Standing.ELIGIBLE : Standing.SERVICE;
    }

    /** Returns whether the node failed as a member of an earlier epoch, or registered for another run (B10). */
    private boolean isOfAnotherCluster(Node node) {
        boolean hasFailedEarlier = !node.isLive()
                && hasBeenMember(state, node.id())
                && node.epoch() != state.bootstrap().epoch();
        return hasFailedEarlier || (node.role().isJoining() && state.bootstrap().excludes(node));
    }

    /**
     * Returns when the last member left, if the cluster has finished its work although some members have gone silent.
     * For example, a job loses some workers, and the others complete the job and leave. Such a job is not down.
     */
    private Optional<Instant> finishedAt(List<Expected> expected) {
        if (expected.isEmpty() || state.activeMembers().findAny().isPresent()) {
            return Optional.empty();
        }
        return state.endedSessions().byNode().keySet().stream()
                .flatMap(id -> state.endedSessions().departureOf(id).stream())
                .filter(departure -> departure.kind() == Departure.Kind.RETIRED)
                .map(Departure::since)
                .max(Comparator.naturalOrder())
                .filter(end -> expected.stream()
                        .filter(it -> it.standing() == Standing.ELIGIBLE)
                        .allMatch(it -> isExcused(it, end)));
    }

    /** Returns whether a cluster that finished at the given time has done without the node. */
    private boolean isExcused(Expected expected, Instant end) {
        NodeHealth health = expected.node();
        NodeId id = NodeId.of(health.id());
        if (health.reason() != Reason.NO_HEARTBEATS
                || !health.since().isBefore(end)
                || NodeHealth.missingMember(state, id).isPresent()) {
            return false;
        }
        Node node = state.node(id).orElseThrow();
        return ephemeral.contains(health)
                || (node.role().isLeaderEligible() && node.details().run() == null);
    }

    /**
     * Returns whether the node is a member, or was a member with a disk in its last session. The current role is not
     * enough, because a member with a disk registers as joining whenever it restarts.
     */
    static boolean hasBeenMember(NamespaceState state, NodeId id) {
        return state.node(id).filter(node -> node.role().isMember()).isPresent() || hadDisk(state, id);
    }

    private static boolean hadDisk(NamespaceState state, NodeId id) {
        return state.endedSessions().departureOf(id).filter(Departure::hasDisk).isPresent();
    }
}
