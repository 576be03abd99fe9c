package io.rollcall.systemtests.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.v1.GetLeaderResponse;
import io.rollcall.v1.GetNodesResponse;
import io.rollcall.v1.NodeInfo;
import io.rollcall.v1.WatchChange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Records the operations that were acknowledged to the clients of one namespace, and checks that they survive a crash.
 * An operation that was sent but got no reply is pending: it may or may not have been applied. Each node runs one
 * operation at a time, so a node's pending operations always come after its last acknowledged operation.
 *
 * <p>Thread-safe.
 */
final class AcknowledgedHistory {
    private final Map<Integer, Operation> lastAcknowledged = new HashMap<>();
    private final Map<Integer, List<Operation>> pending = new HashMap<>();
    private final Map<Long, String> bootstrapNodes = new HashMap<>();
    private final List<Acknowledgment> acknowledged = new ArrayList<>();
    private String registryId = "";
    private long revision;
    private long epoch;
    private Term term = new Term(0, 0);
    private int operationCount;

    /**
     * A request to register or remove a node. {@code incarnation} is the ID of the node's session for a registration,
     * and 0 for a removal.
     */
    private record Operation(long incarnation) {}

    /**
     * An operation that the gateway acknowledged. {@code change} is a predicate that matches the watch event for this
     * operation.
     */
    private record Acknowledgment(String description, long revision, Predicate<WatchChange> change) {}

    private record Term(long epoch, long term) implements Comparable<Term> {
        @Override
        public int compareTo(Term other) {
            return epoch == other.epoch ? Long.compare(term, other.term) : Long.compare(epoch, other.epoch);
        }
    }

    synchronized void requested(int node, long incarnation) {
        pending.computeIfAbsent(node, _ -> new ArrayList<>()).add(new Operation(incarnation));
    }

    /**
     * If the node's latest request was a registration that got no reply, returns that request's incarnation (session
     * ID). Otherwise, returns empty.
     */
    synchronized OptionalLong pendingRegistration(int node) {
        List<Operation> operations = pending.getOrDefault(node, List.of());
        Operation last = operations.isEmpty() ? new Operation(0) : operations.getLast();
        return last.incarnation() == 0 ? OptionalLong.empty() : OptionalLong.of(last.incarnation());
    }

    synchronized void registered(int node, long incarnation, boolean isBootstrap, Position position) {
        complete(node, new Operation(incarnation), position);
        expectChange(
                "registration " + incarnation + " of node " + node,
                position,
                change -> change.hasNode()
                        && change.getNode().getNodeId() == node
                        && change.getNode().getIncarnation() == incarnation);
        if (isBootstrap) {
            String bootstrapNode = node + "/" + incarnation;
            assertThat(bootstrapNodes.getOrDefault(position.epoch(), bootstrapNode))
                    .as("B1, B2: bootstrap node of epoch %d", position.epoch())
                    .isEqualTo(bootstrapNode);
            bootstrapNodes.put(position.epoch(), bootstrapNode);
        }
    }

    synchronized void removed(int node, Position position) {
        complete(node, new Operation(0), position);
        expectChange("removal of node " + node, position, change -> change.getRemovedNodeId() == node);
    }

    synchronized void leaderReported(int node, long newTerm, Position position) {
        expectChange(
                "leader " + node + " of term " + newTerm,
                position,
                change -> change.hasLeader() && change.getLeader().getTerm() == newTerm);
        Term reported = new Term(position.epoch(), newTerm);
        term = reported.compareTo(term) > 0 ? reported : term;
    }

    synchronized void reset(Position position) {
        expectChange(
                "epoch " + position.epoch(),
                position,
                change -> change.hasBootstrap() && change.getBootstrap().getEpoch() == position.epoch());
    }

    /** A point in a namespace's history. It consists of the registry ID, revision and epoch from one gateway reply. */
    record Position(String registryId, long revision, long epoch) {}

    private void complete(int node, Operation operation, Position position) {
        lastAcknowledged.put(node, operation);
        pending.remove(node);
        operationCount++;
        advanceTo(position);
    }

    private void expectChange(String description, Position position, Predicate<WatchChange> change) {
        acknowledged.add(new Acknowledgment(description, position.revision(), change));
        advanceTo(position);
    }

    private void advanceTo(Position position) {
        if (registryId.isEmpty()) {
            registryId = position.registryId();
        }
        assertThat(position.registryId()).as("the registry id is unchanged").isEqualTo(registryId);
        revision = Math.max(revision, position.revision());
        epoch = Math.max(epoch, position.epoch());
    }

    synchronized int operationCount() {
        return operationCount;
    }

    /**
     * Asserts that the state returned by a restarted gateway includes every acknowledged operation (D1), and that the
     * leader's election term has not decreased (L1).
     */
    synchronized void check(GetNodesResponse nodes, GetLeaderResponse leader) {
        if (!registryId.isEmpty()) {
            assertThat(nodes.getRegistryId()).isEqualTo(registryId);
        }
        assertThat(nodes.getRevision()).as("D1: revision after the restart").isGreaterThanOrEqualTo(revision);
        assertThat(nodes.getEpoch()).as("D1: epoch after the restart").isGreaterThanOrEqualTo(epoch);
        assertThat(new Term(leader.getEpoch(), leader.getTerm()))
                .as("L1: term after the restart")
                .satisfiesAnyOf(
                        actual -> assertThat(actual).isGreaterThanOrEqualTo(term),
                        actual -> assertThat(actual.epoch()).isGreaterThan(term.epoch()));
        Map<Integer, Long> actual = new HashMap<>();
        for (NodeInfo node : nodes.getNodesList()) {
            assertThat(node.getStatus())
                    .as("T4: downtime does not count against a lease")
                    .isEqualTo("active");
            actual.put(node.getNodeId(), node.getIncarnation());
        }
        for (Map.Entry<Integer, Operation> entry : lastAcknowledged.entrySet()) {
            List<Operation> possible = new ArrayList<>(pending.getOrDefault(entry.getKey(), List.of()));
            possible.add(entry.getValue());
            assertThat(new Operation(actual.getOrDefault(entry.getKey(), 0L)))
                    .as("D1: session of node %d", entry.getKey())
                    .isIn(possible);
        }
    }

    /**
     * Asserts that every acknowledged operation appears in the change history, no later than the revision in the
     * operation's reply (D1). Then discards these operations, so that they are not checked again.
     *
     * @param history the changes since the watcher's first snapshot, in order
     */
    synchronized void check(List<WatchChange> history) {
        for (Acknowledgment reply : acknowledged) {
            assertThat(history)
                    .as("D1: %s, acknowledged at revision %d", reply.description(), reply.revision())
                    .anyMatch(change -> change.getRevision() == reply.revision())
                    .filteredOn(change -> change.getRevision() <= reply.revision())
                    .anyMatch(reply.change());
        }
        acknowledged.clear();
    }
}
