package io.rollcall.server.registry.health;

import io.rollcall.server.registry.Departure;
import io.rollcall.server.registry.Lapses;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the nodes that keep failing and recovering (H1), from their {@link Lapses}. These functions perform no I/O and
 * read no clock.
 *
 * <p>In a cluster with disks, a rolling restart can interrupt a running member, for example while it copies its data to
 * each restarted one. An orderly restart therefore excuses the other members' earlier lapses. It excuses no node that
 * has also crashed.
 */
final class FlappingRule {
    private FlappingRule() {}

    /**
     * Returns the flapping nodes, ordered by ID.
     *
     * @param awaited the IDs of the nodes that are expected, but not ready
     */
    static List<FlappingNode> select(NamespaceState state, Set<Integer> awaited, Instant now) {
        List<Node> candidates = state.liveNodes()
                .filter(node -> node.lapses() != null)
                .filter(node -> (!node.isInLapse() && state.isReady(node))
                        || awaited.contains(node.id().value()))
                .toList();
        if (candidates.isEmpty()) {
            return List.of();
        }
        Instant lastRestart = lastOrderlyRestart(state);
        return candidates.stream()
                .flatMap(node -> decide(node, state, lastRestart).stream())
                .filter(node -> now.isBefore(node.until()))
                .toList();
    }

    private static Optional<FlappingNode> decide(Node node, NamespaceState state, Instant lastRestart) {
        Lapses lapses = Objects.requireNonNull(node.lapses());
        // A successor may have registered before its predecessor was suspected.
        boolean isRestartLoop =
                !lapses.last().isAfter(node.joinedAt()) || node.statusSince().equals(node.joinedAt());
        String failure = isRestartLoop
                ? state.endedSessions()
                        .departureOf(node.id())
                        .map(Departure::failure)
                        .orElse("")
                : "";
        boolean hasCrashed = !lapses.first().isAfter(node.joinedAt());
        return lapses.faultEnd(hasCrashed ? Instant.MIN : lastRestart, node.statusSince())
                .map(end -> node.isInLapse() ? Instant.MAX : end)
                .map(until -> new FlappingNode(node.id().value(), isRestartLoop, failure, lapses.first(), until));
    }

    private static Instant lastOrderlyRestart(NamespaceState state) {
        return state.liveNodes()
                .filter(node -> state.endedSessions()
                        .departureOf(node.id())
                        .filter(last -> last.kind() == Departure.Kind.STOPPED)
                        .isPresent())
                .map(Node::joinedAt)
                .max(Comparator.naturalOrder())
                .orElse(Instant.MIN);
    }
}
