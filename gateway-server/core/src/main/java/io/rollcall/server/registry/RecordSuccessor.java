package io.rollcall.server.registry;

import com.google.common.collect.Comparators;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Lets an ephemeral node that has become ready take the place of one that has failed (H4). A restarted program gets a
 * new ID, so the failed node itself can never return. The predecessor stays listed, but is no longer expected, and the
 * successor continues its {@link Lapses}, so that a restart loop is still recognized.
 *
 * <p>The successor must have registered after the first sign of its predecessor's failure. Otherwise, a peer that is
 * only slow to start would make up for a crash.
 *
 * <p>Kills and silences are inherited only within an epoch, because a launcher kills the tasks of every run that a user
 * interrupts. The command returns whether it has found a predecessor.
 *
 * @param candidates other ephemeral nodes that are suspected, have failed, or have lost their heartbeat streams
 * @param brokenStreams when the streams of these nodes broke, if known. A killed program is often restarted before it
 *     is suspected, so the command may suspect one of these sessions early
 * @param now the wall-clock time, for display
 */
public record RecordSuccessor(
        Session successor, List<NodeId> candidates, Map<Session, Instant> brokenStreams, Instant now)
        implements Command<Boolean> {

    /** Returns the node's session if it has just become ready for the first time, and has not itself returned. */
    public static Optional<Session> newcomer(NamespaceState before, NamespaceState after, NodeId id) {
        boolean wasKnown =
                before.node(id).filter(node -> !node.role().isJoining()).isPresent();
        return after.live(id)
                .filter(node -> !wasKnown && !node.role().isJoining())
                .filter(node -> after.endedSessions()
                        .departureOf(id)
                        .filter(last -> last.isFailureBefore(node))
                        .isEmpty())
                .map(Node::session);
    }

    @Override
    public ChangeCause cause() {
        return ChangeCause.SUCCESSION;
    }

    @Override
    public Map<String, Object> parameters() {
        return Map.of("node", successor.node().value());
    }

    /** Returns whether the command would find a predecessor. */
    public boolean changes(NamespaceState state) {
        return findSuccessor(state)
                .flatMap(node -> findPredecessor(state, node))
                .isPresent();
    }

    private Optional<Node> findSuccessor(NamespaceState state) {
        return state.live(successor).filter(it -> it.succession() == null);
    }

    @Override
    public Boolean decide(Draft draft) {
        NamespaceState state = draft.state();
        Node node = findSuccessor(state).orElse(null);
        Node predecessor = node == null ? null : findPredecessor(state, node).orElse(null);
        if (node == null || predecessor == null) {
            return false;
        }
        if (predecessor.status() == NodeStatus.ACTIVE) {
            predecessor = predecessor.with(NodeStatus.SUSPECTED, now);
        }
        draft.put(predecessor.as(Succession.PREDECESSOR));
        draft.put(node.as(Succession.SUCCESSOR)
                .continuing(inheritedLapses(state, predecessor, node).orElse(node.lapses())));
        return true;
    }

    /** Returns when a node's stream broke, or it was suspected or reported its failure, whichever came first. */
    private Instant firstSignOfFailure(NamespaceState state, Node node) {
        return Comparators.min(Failures.timeOf(state, node), brokenStreams.getOrDefault(node.session(), Instant.MAX));
    }

    /** Prefers the same address, as of the same rank, and then an exception, because their counts belong together. */
    private Optional<Node> findPredecessor(NamespaceState state, Node node) {
        Equivalence wanted = Equivalence.of(node);
        return candidates.stream()
                .flatMap(id -> state.node(id).stream())
                .filter(it -> !node.joinedAt().isBefore(firstSignOfFailure(state, it)))
                .filter(it -> !it.hasSuccessor() && !it.id().equals(node.id()))
                .filter(it ->
                        Objects.equals(it.details().run(), node.details().run()) && wanted.equals(Equivalence.of(it)))
                .max(Comparator.comparingLong(Node::epoch)
                        .thenComparing(it ->
                                it.details().address().equals(node.details().address()))
                        .thenComparing(it -> Failures.isReported(state, it))
                        .thenComparing(it -> it.status() != NodeStatus.ACTIVE)
                        .thenComparing(Node::statusSince));
    }

    private static Optional<Lapses> inheritedLapses(NamespaceState state, Node predecessor, Node node) {
        boolean isRecent = predecessor.statusSince().plus(Lapses.MIN_STABLE_RUN).isAfter(node.joinedAt());
        if (!isRecent || (predecessor.epoch() != node.epoch() && !Failures.isReported(state, predecessor))) {
            return Optional.empty();
        }
        return predecessor.isLive()
                ? Optional.ofNullable(predecessor.lapses())
                : state.endedSessions().departureOf(predecessor.id()).map(Departure::lapses);
    }
}
