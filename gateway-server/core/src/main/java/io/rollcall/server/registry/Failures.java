package io.rollcall.server.registry;

import java.time.Duration;
import java.time.Instant;

/** Relates the recorded failure of a node to what has started since (H4). */
public final class Failures {
    /** The nodes of a launch register together, and one of them may cause the suspicion of the previous launch. */
    private static final Duration LAUNCH_SPREAD = Duration.ofSeconds(1);

    private Failures() {}

    /** Returns when the node was suspected or reported its failure, or {@link Instant#MAX} if it is active. */
    static Instant timeOf(NamespaceState state, Node node) {
        return switch (node.status()) {
            case ACTIVE -> Instant.MAX;
            case SUSPECTED -> node.statusSince();
            case FAILED ->
                state.endedSessions()
                        .departureOf(node.id())
                        .filter(last -> last.kind() == Departure.Kind.SILENT)
                        .map(Departure::since)
                        .orElse(node.statusSince());
        };
    }

    static boolean isReported(NamespaceState state, Node node) {
        return !node.isLive()
                && state.endedSessions()
                        .departureOf(node.id())
                        .filter(last -> last.kind() == Departure.Kind.FAILED)
                        .isPresent();
    }

    /**
     * Returns whether a suspected or failed node had failed before a cluster was launched. Otherwise, that cluster's
     * nodes are its peers, and nothing was restarted.
     *
     * @param launch when the cluster's oldest node registered
     */
    public static boolean precedes(NamespaceState state, Node node, Instant launch) {
        Instant time = timeOf(state, node);
        return isReported(state, node) ? !launch.isBefore(time) : launch.isAfter(time.minus(LAUNCH_SPREAD));
    }
}
