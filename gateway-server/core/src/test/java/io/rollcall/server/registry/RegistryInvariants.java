package io.rollcall.server.registry;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.leader.LeaderConflict;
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
        checkGrant(command, reply, after);
        checkEpochChange(command, reply, before, after);
        checkConfirmation(command, reply, before, after);
        checkReadiness(command, reply, after);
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
            int reported = switch (status) {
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
        } else if (command instanceof ModelCommand.Ready ready && reply.equals("ready")) {
            checkNotEnded(ready.node(), ready.incarnation());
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

    private void checkGrant(ModelCommand command, String reply, NamespaceState after) {
        if (!(command instanceof ModelCommand.Register register) || !reply.contains("ed, ")) {
            return;
        }
        long epoch = after.bootstrap().epoch();
        Node node = after.node(NodeId.of(register.node())).orElseThrow();
        require(node.epoch() == epoch, "B5: a registration counts in the current epoch", node);
        require(
                register.memberOfEpoch() == 0 || register.memberOfEpoch() >= epoch,
                "B7: a member of an ended epoch is refused",
                register);
        if (reply.endsWith(", bootstrap")) {
            Session first = grantsByEpoch.putIfAbsent(epoch, node.session());
            require(
                    first == null || first.equals(node.session()),
                    "B1: each epoch has at most one bootstrap node",
                    first + " and " + node);
            require(first != null || !after.bootstrap().confirmed(), "B4: no grant is issued after confirmation", node);
            require(register.memberOfEpoch() == 0, "B5: a member of an existing cluster never gets a grant", node);
            require(register.isEligible(), "B8: only a leader-eligible node gets a grant", node);
        }
    }

    private void checkEpochChange(ModelCommand command, String reply, NamespaceState before, NamespaceState after) {
        Bootstrap previous = before.bootstrap();
        Bootstrap current = after.bootstrap();
        if (current.epoch() == previous.epoch()) {
            require(!reply.equals("reset"), "B4: a reset opens the next epoch", current);
            require(
                    !previous.confirmed() || current.equals(previous),
                    "B4: a confirmed bootstrap never changes",
                    current);
            require(
                    current.confirmed()
                            || !hasJoiningHolder(before)
                            || after.live(previous.bootstrapNode()).isPresent(),
                    "B3: the epoch ends with the session of a joining holder",
                    current);
            return;
        }
        hasReportWithTerm = false;
        require(
                after.leader().term() == 0 && after.leader().conflict() == null,
                "terms start over in a new epoch",
                after);
        require(
                after.liveNodes()
                        .noneMatch(node -> node.epoch() < current.epoch()
                                && node.isLegacy()
                                && node.role().isLeaderEligible()),
                "B5: a legacy client's session ends with its epoch",
                after);
        boolean mayAdopt = !previous.confirmed()
                || (command instanceof ModelCommand.Register request
                        && request.isWhenEmpty()
                        && before.isClusterGone());
        if (mayAdopt && isAdoption(command, current)) {
            require(current.epoch() > previous.epoch(), "B7: the epoch never decreases", current);
            return;
        }
        require(current.epoch() == previous.epoch() + 1 && !current.confirmed(), "the next epoch begins", current);
        if (reply.equals("reset")) {
            require(current.isOpen() && after.leader().leader() == null, "B4: a reset opens the next epoch", after);
        } else if (previous.confirmed()) {
            checkWhenEmpty(command, before, after);
        } else {
            require(
                    previous.bootstrapNode() != null
                            && after.live(previous.bootstrapNode()).isEmpty(),
                    "B3: a grant moves only after its holder's session has ended",
                    current);
        }
    }

    private static void checkWhenEmpty(ModelCommand command, NamespaceState before, NamespaceState after) {
        int registering =
                command instanceof ModelCommand.Register register && register.isWhenEmpty() ? register.node() : -1;
        require(
                registering >= 0 || command instanceof ModelCommand.Request,
                "B4: only when-empty ends a confirmed epoch",
                command);
        require(
                before.liveNodes()
                        .noneMatch(node -> node.role().isLeaderEligible()
                                && !node.role().isJoining()
                                && node.epoch() == before.bootstrap().epoch()
                                && node.id().value() != registering),
                "B4: an epoch lasts while a member holds a lease",
                before);
        require(
                after.liveNodes().anyMatch(node -> node.role() == NodeRole.JOINING),
                "B4: an epoch lasts while nobody waits",
                after);
    }

    private static void checkConfirmation(
            ModelCommand command, String reply, NamespaceState before, NamespaceState after) {
        Bootstrap current = after.bootstrap();
        if (before.bootstrap().confirmed() || !current.confirmed()) {
            return;
        }
        Session holder = before.bootstrap().bootstrapNode();
        if (isAdoption(command, current)) {
            require(holder == null || after.live(holder).isEmpty(), "B7: a void grant's session ends", holder);
            return;
        }
        boolean isOwnReport = command instanceof ModelCommand.Ready ready
                && holder != null
                && holder.node().value() == ready.node();
        boolean isSecondNode = command instanceof ModelCommand.Register register && register.isEligible();
        require(
                isOwnReport || (!hasJoiningHolder(before) && (isSecondNode || reply.equals("accepted"))),
                "B3: only its own ready report confirms a joining holder; a report or a second node confirms any other",
                command);
    }

    private static boolean isAdoption(ModelCommand command, Bootstrap result) {
        return command instanceof ModelCommand.Register register
                && register.isEligible()
                && result.equals(new Bootstrap(register.memberOfEpoch(), null, true, false, null));
    }

    private static boolean hasJoiningHolder(NamespaceState state) {
        return state.liveNodes()
                .anyMatch(node -> node.role().isJoining()
                        && node.session().equals(state.bootstrap().bootstrapNode()));
    }

    private static void checkReadiness(ModelCommand command, String reply, NamespaceState after) {
        require(
                after.liveNodes()
                        .noneMatch(node -> after.isReady(node)
                                && (node.role().isJoining()
                                        || (node.role().isLeaderEligible() && hasJoiningHolder(after)))),
                "B3: no leader-eligible node is ready before the bootstrap node",
                after);
        if (command instanceof ModelCommand.Ready ready && reply.equals("ready")) {
            require(
                    ready.epoch() == after.bootstrap().epoch(),
                    "B3: a ready report of an ended epoch is refused",
                    ready);
            require(
                    after.isReady(after.live(NodeId.of(ready.node())).orElseThrow()) != ready.isUnready(),
                    "B3, B9: the latest report counts",
                    ready);
        }
        after.leaderNode()
                .ifPresent(leader -> require(
                        leader.role() == NodeRole.MEMBER
                                && leader.epoch() == after.bootstrap().epoch(),
                        "B8: the leader is a ready, leader-eligible node of the current epoch",
                        leader));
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
        LeaderConflict conflict = after.leader().conflict();
        if (conflict != null && term == 0) {
            require(
                    after.leaderNode()
                            .filter(leader -> !leader.id().equals(conflict.claimant()))
                            .isPresent(),
                    "L5: a conflict without terms is between the leader and another node",
                    after.leader());
        }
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
