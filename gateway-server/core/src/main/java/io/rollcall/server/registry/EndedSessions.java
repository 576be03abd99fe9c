package io.rollcall.server.registry;

import io.rollcall.server.base.identity.NodeId;
import java.util.List;
import java.util.Optional;
import org.pcollections.ConsPStack;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.PStack;

/**
 * The recently ended sessions of each node in a namespace, newest first. Immutable.
 *
 * <p>Only the last {@value #MAX_PER_NODE} sessions of each node are retained, so memory stays bounded even if a node
 * keeps registering again. In a namespace with very many nodes, the limit per node is lower, but never less than one.
 * In total, a namespace retains at most 2 × {@value #TOTAL_BUDGET} sessions or one session per node, whichever is
 * greater. A lookup finds nothing if the session is no longer retained.
 *
 * @param departureBytes the approximate size in memory of the {@link Departure} records
 */
public record EndedSessions(HashPMap<NodeId, PStack<SessionEnd>> byNode, long departureBytes) {
    static final int MAX_PER_NODE = 16;
    static final int TOTAL_BUDGET = 1 << 17;

    public static EndedSessions none() {
        return new EndedSessions(HashTreePMap.empty(), 0);
    }

    /**
     * Returns a copy with one more ended session. If the node's latest record already describes the same session, the
     * new record replaces it.
     */
    EndedSessions plus(NodeId node, SessionEnd end) {
        PStack<SessionEnd> earlier = byNode.getOrDefault(node, ConsPStack.empty());
        if (!earlier.isEmpty() && earlier.getFirst().incarnation().equals(end.incarnation())) {
            earlier = earlier.minus(0);
        } else if (!earlier.isEmpty()) {
            // To save memory, only a node's latest record keeps details such as the address. Reduce the previous record
            // to its incarnation and reason.
            earlier = earlier.with(
                    0,
                    new SessionEnd(
                            earlier.getFirst().incarnation(), earlier.getFirst().reason()));
        }
        PStack<SessionEnd> newestFirst = earlier.plus(end);
        int limit = limitPerNode(Math.max(1, byNode.size()));
        return with(node, newestFirst.size() > limit ? newestFirst.subList(0, limit) : newestFirst);
    }

    static int limitPerNode(int nodes) {
        return Math.clamp(TOTAL_BUDGET / nodes, 1, MAX_PER_NODE);
    }

    /**
     * Returns a copy in which the given list replaces the ended sessions recorded for {@code node}.
     */
    public EndedSessions with(NodeId node, List<SessionEnd> newestFirst) {
        long growth = departureBytes(newestFirst) - departureBytes(of(node));
        return new EndedSessions(byNode.plus(node, ConsPStack.from(newestFirst)), departureBytes + growth);
    }

    private static long departureBytes(List<SessionEnd> newestFirst) {
        return latestDeparture(newestFirst).map(Departure::estimatedBytes).orElse(0);
    }

    private static Optional<Departure> latestDeparture(List<SessionEnd> newestFirst) {
        return newestFirst.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(newestFirst.getFirst().departure());
    }

    /**
     * Returns how the node's last session ended. The node may have registered again since then. Returns empty if the
     * cluster's health does not depend on that session's end, as is usual after a node without a disk has deregistered.
     */
    public Optional<Departure> departureOf(NodeId node) {
        return latestDeparture(of(node));
    }

    /** Returns the ended sessions of a node, newest first. */
    public List<SessionEnd> of(NodeId node) {
        return byNode.getOrDefault(node, ConsPStack.empty());
    }

    /**
     * Returns why the node's session with the given incarnation number (session id) ended, or empty if no such session
     * is retained. Pass 0 to look up the most recent session for which the client sent no incarnation number.
     */
    public Optional<SessionEnd.Reason> of(NodeId node, long incarnationNumber) {
        for (SessionEnd end : of(node)) {
            if (end.incarnation().matches(incarnationNumber)) {
                return Optional.of(end.reason());
            }
        }
        return Optional.empty();
    }
}
