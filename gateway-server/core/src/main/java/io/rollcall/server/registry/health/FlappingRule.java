package io.rollcall.server.registry.health;

import io.rollcall.server.registry.Lapses;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the nodes that keep failing and recovering without a restart, because they are repeatedly unready or suspected
 * (H1). These functions perform no I/O and read no clock.
 *
 * <p>A rolling restart can interrupt a running node too, for example while it copies its data to each restarted member.
 * Every node that has registered since a series of {@link Lapses} began therefore excuses two of them, one for its stop
 * and one for its return. The excuses are limited by the size of the cluster, so they only delay the detection of a
 * node that keeps flapping.
 */
final class FlappingRule {
    private static final int LAPSES_PER_RESTART = 2;

    /** @param until when the node stops counting as flapping, even if the namespace does not change */
    record Flapping(int id, Instant since, Instant until) {}

    private FlappingRule() {}

    /**
     * Returns the flapping nodes, ordered by ID.
     *
     * @param awaited the IDs of the nodes that are expected, but not ready
     */
    static List<Flapping> select(NamespaceState state, Set<Integer> awaited, Instant now) {
        List<Node> candidates = state.liveNodes()
                .filter(node -> node.lapses() != null)
                .filter(node ->
                        isServing(node, state) || awaited.contains(node.id().value()))
                .toList();
        if (candidates.isEmpty()) {
            return List.of();
        }
        Instant[] joins = state.liveNodes().map(Node::joinedAt).sorted().toArray(Instant[]::new);
        return candidates.stream()
                .flatMap(node -> decide(node, joins, awaited.contains(node.id().value())).stream())
                .filter(node -> now.isBefore(node.until()))
                .toList();
    }

    private static Optional<Flapping> decide(Node node, Instant[] joins, boolean isInLapse) {
        Lapses lapses = Objects.requireNonNull(node.lapses());
        return lapses.faultEnd(LAPSES_PER_RESTART * countAfter(lapses.first(), joins), node.statusSince())
                .map(end -> new Flapping(node.id().value(), lapses.first(), isInLapse ? Instant.MAX : end));
    }

    private static boolean isServing(Node node, NamespaceState state) {
        return node.status() == NodeStatus.ACTIVE && state.isReady(node);
    }

    private static int countAfter(Instant time, Instant[] sorted) {
        // The comparator never reports a match, so the search returns the position after all times up to this one.
        int position = -Arrays.binarySearch(sorted, time, (join, key) -> join.isAfter(key) ? 1 : -1) - 1;
        return sorted.length - position;
    }
}
