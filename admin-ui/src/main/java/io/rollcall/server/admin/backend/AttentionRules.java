package io.rollcall.server.admin.backend;

import io.rollcall.server.admin.view.Issue;
import io.rollcall.server.admin.view.Severity;
import io.rollcall.server.base.alarm.Alarm;
import io.rollcall.server.base.alarm.Alarm.AlarmType;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.StoreHealth;
import io.rollcall.server.registry.leader.LeaderConflict;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.server.registry.liveness.MassFailure;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the conditions in a namespace that need an administrator's attention, most severe first. */
public final class AttentionRules {
    /** Restarting members that have only lost the gateway would destroy the data of an in-memory cluster. */
    private static final String IF_STOPPED =
            " only if they have stopped, because running nodes reconnect; revoke or remove those that are permanently gone";

    private AttentionRules() {}

    /**
     * A problem with the credentials of a node that sends no heartbeats.
     *
     * @param likelyCause the cause as a phrase, or empty if the only evidence is the node's last refusal
     */
    record Refused(int node, String cause, String remedy, Optional<String> likelyCause) {}

    /** @param lockouts the refusals that keep nodes from sending heartbeats, by node ID */
    static List<Issue> of(
            NamespaceState state,
            Optional<Issue> stalledJoin,
            Optional<MassFailure> massFailure,
            Optional<StoreHealth.Failure> storeFailure,
            List<Alarm> alarms,
            Map<Integer, Refused> lockouts) {
        List<Issue> found = new ArrayList<>();
        alarms.forEach(alarm -> found.add(of(alarm, "")));
        storeFailure.map(AttentionRules::unwritable).ifPresent(found::add);
        ofConflict(state.leader()).ifPresent(found::add);
        stalledJoin.or(() -> ofMissingLeader(state)).ifPresent(found::add);
        massFailure.map(failure -> ofMassFailure(failure, lockouts.values())).ifPresent(found::add);
        if (state.suspected() > 0 && massFailure.isEmpty()) {
            found.add(ofSuspected(state, refusalsOf(state, NodeStatus.SUSPECTED, lockouts)));
        }
        if (state.failed() > 0) {
            List<Refused> refusals = refusalsOf(state, NodeStatus.FAILED, lockouts);
            Node first = earliest(state, NodeStatus.FAILED);
            found.add(new Issue(
                    Severity.WARNING,
                    (state.failed() == 1 ? "1 node failed" : state.failed() + " nodes failed")
                            + likelyCause(refusals, state.failed()),
                    first.statusSince(),
                    "failed nodes, such as node " + first.id() + ", are hidden from others, and later deregistered",
                    failedNodesRemedy(state, refusals)));
        }
        found.sort(Comparator.comparing(Issue::severity));
        return found;
    }

    private static List<Refused> refusalsOf(NamespaceState state, NodeStatus status, Map<Integer, Refused> lockouts) {
        return lockouts.values().stream()
                .filter(refused ->
                        state.node(NodeId.of(refused.node())).orElseThrow().status() == status)
                .toList();
    }

    private static Issue ofSuspected(NamespaceState state, List<Refused> refusals) {
        int count = state.suspected();
        Node first = earliest(state, NodeStatus.SUSPECTED);
        return new Issue(
                count == state.liveCount() ? Severity.PROBLEM : Severity.WARNING,
                (count == 1 ? "1 node is" : count + " of " + state.liveCount() + " nodes are") + " suspected"
                        + likelyCause(refusals, count),
                first.statusSince(),
                "suspected nodes, such as node " + first.id() + ", have stopped sending heartbeats,"
                        + " and fail when their leases expire",
                refusals.isEmpty() ? "check that they are running and can reach the gateway" : lockoutRemedy(refusals));
    }

    private static Optional<Issue> ofConflict(LeaderRegister leader) {
        LeaderConflict conflict = leader.conflict();
        if (conflict == null) {
            return Optional.empty();
        }
        if (conflict.term() == 0) {
            return Optional.of(new Issue(
                    Severity.PROBLEM,
                    "nodes " + leader.incumbent() + " and " + conflict.claimant()
                            + " both keep reporting themselves as the leader",
                    conflict.since(),
                    "the cluster has probably split; the gateway lists node " + leader.incumbent() + " as the leader",
                    "check the network between these nodes, and restart one side if the two do not merge; the conflict"
                            + " clears when one node stops reporting itself"));
        }
        return Optional.of(new Issue(
                Severity.PROBLEM,
                "node " + conflict.claimant() + " was reported as a second leader of term " + conflict.term(),
                conflict.since(),
                "the gateway refused the report and keeps node " + leader.elected() + " as the leader of this term",
                "compare the logs of both nodes; two clusters may have formed, or a node may have lost"
                        + " its Raft state and voted twice"));
    }

    private static Optional<Issue> ofMissingLeader(NamespaceState state) {
        LeaderRegister leader = state.leader();
        if (state.isLeaderMissing()) {
            return Optional.of(new Issue(
                    Severity.PROBLEM,
                    "the cluster has had no leader since term " + leader.term(),
                    leader.since(),
                    "clients that look up the leader get an empty result",
                    "if no leader is elected within a few seconds, check the nodes' logs;"
                            + " if the term is wrong, clear the leader"));
        }
        return Optional.empty();
    }

    /** Returns a suffix for a summary that names the most frequent likely cause, or an empty string. */
    private static String likelyCause(Collection<Refused> refusals, int nodes) {
        return refusals.stream()
                .flatMap(refused -> refused.likelyCause().stream())
                .collect(Collectors.groupingBy(label -> label, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(top -> "; likely cause" + (top.getValue() < nodes ? " for " + top.getValue() + " of them" : "")
                        + ": " + top.getKey())
                .orElse("");
    }

    /**
     * Converts an alarm to an issue for the console.
     *
     * @param prefix text that is prepended to the issue's summary to show what the alarm is about, such as
     *     {@code "gateway: "}. It may be empty.
     */
    public static Issue of(Alarm alarm, String prefix) {
        AlarmType type = alarm.subject().type();
        boolean isWarning =
                type == AlarmType.EXPIRES_SOON || type == AlarmType.API_TOKENS || type == AlarmType.NODE_CREDENTIALS;
        return new Issue(
                isWarning ? Severity.WARNING : Severity.PROBLEM,
                prefix + alarm.problem(),
                alarm.since(),
                alarm.consequence(),
                alarm.remedy());
    }

    /** Describes a node that advertises a loopback address, although it connects from another machine. */
    static Issue ofLoopback(Node node) {
        return new Issue(
                Severity.WARNING,
                "node " + node.id() + " advertises the loopback address "
                        + node.details().host(),
                node.joinedAt(),
                "the node connects from another machine, and only programs on that machine can reach it",
                "register each node with an address that the other nodes can reach, for example with 'rollcall register --address HOST:PORT'");
    }

    private static Issue unwritable(StoreHealth.Failure failure) {
        return new Issue(
                Severity.PROBLEM,
                "changes cannot be stored",
                failure.since(),
                "registrations, removals and leader reports are refused; reads and heartbeats continue,"
                        + " and no leases expire in the meantime",
                failure.reason());
    }

    private static String failedNodesRemedy(NamespaceState state, List<Refused> refusals) {
        if (refusals.isEmpty()) {
            return "restart the failed nodes" + IF_STOPPED;
        }
        return refusals.size() < state.failed()
                ? lockoutRemedy(refusals) + "; restart the other failed nodes" + IF_STOPPED
                : lockoutRemedy(refusals);
    }

    private static String lockoutRemedy(Collection<Refused> refusals) {
        Refused first = refusals.iterator().next();
        String node = "node " + first.node();
        return refusals.size() == 1
                ? "the gateway refused the credentials of " + node + " (" + first.cause() + "): " + first.remedy()
                : "the gateway refused the credentials of " + refusals.size()
                        + " nodes, and each node's page shows the cause; for " + node + " (" + first.cause() + "): "
                        + first.remedy();
    }

    /** Refused credentials count as the cause only if they explain at least half of the unresponsive nodes. */
    private static Issue ofMassFailure(MassFailure failure, Collection<Refused> lockouts) {
        return new Issue(
                Severity.PROBLEM,
                failure.unresponsive() + " of " + failure.total() + " nodes stopped sending heartbeats at the same time"
                        + likelyCause(lockouts, failure.unresponsive()),
                failure.since(),
                "these nodes are marked as suspected, and "
                        + failure.overdue()
                        + " of them have exceeded node-timeout; because the cause may be a network"
                        + " failure, the gateway expires only 1% of the namespace's nodes at a time",
                2 * lockouts.size() < failure.unresponsive()
                        ? "first check the network between these nodes and the gateway, then the nodes themselves"
                        : lockoutRemedy(lockouts));
    }

    private static Node earliest(NamespaceState state, NodeStatus status) {
        return state.nodes().values().stream()
                .filter(node -> node.status() == status)
                .min(Comparator.comparing(Node::statusSince))
                .orElseThrow();
    }
}
