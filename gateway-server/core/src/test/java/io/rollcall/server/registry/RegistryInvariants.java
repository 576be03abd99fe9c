package io.rollcall.server.registry;

import io.rollcall.server.namespace.Incarnation;
import io.rollcall.server.namespace.NodeId;
import io.rollcall.server.namespace.Session;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the registry's guarantees by observing every command, reply and state of a test run. The checks share no logic
 * with the commands under test. Each failure message names the guarantee that was violated.
 */
final class RegistryInvariants {
    private final Map<Long, Session> grantsByEpoch = new HashMap<>();
    private final Map<Term, NodeId> leadersByTerm = new HashMap<>();
    private final Set<Session> ended = new HashSet<>();
    private boolean hasReportWithTerm;

    /** A Raft term together with its epoch. Terms start over when a reset of the bootstrap state begins a new epoch. */
    private record Term(long epoch, long number) {}

    /** Checks all invariants after one step, given the command, its reply and the resulting changes. */
    void check(ModelCommand command, String reply, NamespaceState before, NamespaceState after, List<Change> changes) {
        checkHistory(before, after, changes);
        checkCounts(after);
        checkSessions(command, reply, before, after);
        checkBootstrap(command, reply, before, after);
        checkLeader(command, reply, before, after);
    }

    private static void checkHistory(NamespaceState before, NamespaceState after, List<Change> changes) {
        NamespaceState replayed = before;
        for (Change change : changes) {
            require(
                    change.revision() == replayed.revision() + 1,
                    "every change increments the revision by one",
                    change);
            replayed = change.applyTo(replayed);
            require(
                    replayed.revision() == change.revision(),
                    "the state's revision equals that of its last change",
                    change);
        }
        require(replayed.equals(after), "replaying the changes yields the state", changes);
        for (Node node : after.nodes().values()) {
            boolean isChanged = !node.equals(before.nodes().get(node.id()));
            require(
                    isChanged == node.revision() > before.revision(),
                    "a node has the revision of its last change",
                    node);
        }
    }

    private static void checkCounts(NamespaceState state) {
        for (NodeStatus status : NodeStatus.values()) {
            long counted = state.nodes().values().stream()
                    .filter(node -> node.status() == status)
                    .count();
            int reported =
                    switch (status) {
                        case ACTIVE -> state.liveCount() - state.suspected();
                        case SUSPECTED -> state.suspected();
                        case FAILED -> state.failed();
                    };
            require(
                    counted == reported,
                    "the status counts match the node list",
                    status + ": " + reported + ", but counted " + counted);
        }
    }

    /**
     * Checks guarantee T2: a session that has ended never becomes live again, and its requests are never acknowledged.
     */
    private void checkSessions(ModelCommand command, String reply, NamespaceState before, NamespaceState after) {
        if (command instanceof ModelCommand.Register register && reply.contains("ed, ")) {
            checkNotEnded(register.node(), register.incarnation());
        } else if (command instanceof ModelCommand.Report report && reply.equals("accepted")) {
            checkNotEnded(report.reporter(), report.incarnation());
        } else if (command instanceof ModelCommand.Remove remove && reply.equals("removed") && !remove.byOperator()) {
            checkNotEnded(remove.node(), remove.incarnation());
        }
        Set<Session> live = live(after);
        live(before).stream().filter(session -> !live.contains(session)).forEach(ended::add);
        require(live.stream().noneMatch(ended::contains), "T2: an ended session never becomes live again", live);
    }

    private void checkNotEnded(int node, long incarnation) {
        boolean hasEnded =
                incarnation != 0 && ended.contains(new Session(NodeId.of(node), new Incarnation(incarnation, false)));
        require(!hasEnded, "T2: an ended incarnation is never acknowledged", node + "/" + incarnation);
    }

    private static Set<Session> live(NamespaceState state) {
        return state.liveNodes().map(Node::session).collect(Collectors.toSet());
    }

    private void checkBootstrap(ModelCommand command, String reply, NamespaceState before, NamespaceState after) {
        Bootstrap previous = before.bootstrap();
        Bootstrap current = after.bootstrap();
        if (command instanceof ModelCommand.Register register && reply.endsWith(", bootstrap")) {
            Session grantee =
                    after.node(NodeId.of(register.node())).orElseThrow().session();
            Session first = grantsByEpoch.putIfAbsent(current.epoch(), grantee);
            require(
                    first == null || first.equals(grantee),
                    "B1: each epoch has at most one bootstrap node",
                    first + " and " + grantee);
            require(first != null || !previous.confirmed(), "B4: no grant is issued after confirmation", grantee);
            require(register.memberOfEpoch() == 0, "a member of an existing cluster never gets a grant", grantee);
        }
        if (command instanceof ModelCommand.Reset && reply.equals("reset")) {
            require(
                    current.epoch() == previous.epoch() + 1 && current.isOpen(),
                    "B4: a reset opens the next epoch",
                    current);
            require(
                    after.leader().term() == 0 && after.leader().leader() == null,
                    "a reset clears the term and the leader",
                    after);
            hasReportWithTerm = false;
            return;
        }
        require(current.confirmed() || !previous.confirmed(), "B3: confirmation is permanent", current);
        require(!previous.confirmed() || current.equals(previous), "B4: a confirmed bootstrap never changes", current);
        boolean isTransferred = previous.bootstrapNode() != null
                && current.bootstrapNode() != null
                && !current.bootstrapNode().equals(previous.bootstrapNode());
        if (isTransferred) {
            boolean isSameNode = current.bootstrapNode()
                    .node()
                    .equals(previous.bootstrapNode().node());
            require(
                    isSameNode || before.live(previous.bootstrapNode()).isEmpty(),
                    "B3: a grant moves to another node only after its holder's session has ended",
                    current);
            require(current.epoch() == previous.epoch() + 1, "B3: moving a grant increments the epoch", current);
        } else {
            boolean isAdoptedFromMember = command instanceof ModelCommand.Register register
                    && current.epoch() == register.memberOfEpoch()
                    && current.epoch() > previous.epoch()
                    && current.confirmed();
            require(
                    current.epoch() == previous.epoch() || isAdoptedFromMember,
                    "B3: the epoch changes only when a grant moves or a member reports a higher epoch",
                    current);
        }
        boolean isConfirming = reply.equals("accepted") || reply.startsWith("registered");
        require(
                current.confirmed() == previous.confirmed() || isConfirming,
                "B3: only an accepted report or a new registration confirms a grant",
                command);
    }

    private void checkLeader(ModelCommand command, String reply, NamespaceState before, NamespaceState after) {
        long term = after.leader().term();
        long epoch = after.bootstrap().epoch();
        boolean isSameEpoch = epoch == before.bootstrap().epoch();
        require(!isSameEpoch || term >= before.leader().term(), "L1: terms never decrease", term);
        after.leader().current().ifPresent(leader -> {
            require(after.live(leader).isPresent(), "L3: the leader's lease has not expired", leader);
            NodeId first = term == 0 ? leader.node() : leadersByTerm.getOrDefault(new Term(epoch, term), leader.node());
            require(first.equals(leader.node()), "L2: each term has at most one leader", first + " and " + leader);
            leadersByTerm.put(new Term(epoch, term), leader.node());
        });
        require(
                Objects.equals(
                        after.leaderNode().map(Node::session), after.leader().current()),
                "L3: the reported leader matches the leader register",
                after.leader());
        if (command instanceof ModelCommand.Report report && reply.equals("accepted")) {
            require(
                    report.term() > 0 || !hasReportWithTerm,
                    "L4: a report without a term is refused once a term has been reported",
                    report);
            require(report.term() >= before.leader().term(), "L1: no older term is accepted", report);
            hasReportWithTerm |= report.term() > 0;
        }
    }

    private static void require(boolean condition, String guarantee, Object found) {
        if (!condition) {
            throw new AssertionError(guarantee + "; found: " + found);
        }
    }
}
