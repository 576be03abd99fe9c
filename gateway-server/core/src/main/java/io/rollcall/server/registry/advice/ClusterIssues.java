package io.rollcall.server.registry.advice;

import com.google.common.collect.Comparators;
import io.rollcall.protocol.NodeState;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.EpochWait;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.Restored;
import io.rollcall.server.registry.health.ClusterHealth;
import io.rollcall.server.registry.health.FlappingNode;
import io.rollcall.server.registry.health.Health;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.registry.health.NodeHealth.Reason;
import io.rollcall.server.registry.leader.LeaderConflict;
import io.rollcall.server.registry.leader.LeaderRegister;
import io.rollcall.server.registry.liveness.MassFailure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Explains why a cluster is not healthy, with one issue per cause. A problem that only follows from another one is
 * omitted. For example, if a member is unready because the other members have crashed, only the crashes are reported.
 *
 * <p>Even a healthy cluster can have warnings, such as that about {@link DuplicateAddresses}.
 *
 * @param renewedAt returns the time from which a node's lease runs
 */
public record ClusterIssues(
        NamespaceName namespace,
        ClusterHealth cluster,
        BootstrapPolicy policy,
        Function<Node, Instant> renewedAt,
        Instant now) {

    /** A node that stays in a normal step of joining for longer than this is reported as an issue. */
    private static final Duration SLOW_JOIN = Duration.ofMinutes(5);

    /**
     * Returns the cluster's issues.
     *
     * @param explained the IDs of the nodes for which the caller already has a more specific issue. The result omits
     *     these nodes, unless they have reported a failure themselves.
     */
    public List<Issue> find(Set<Integer> explained) {
        Map<Reason, List<NodeHealth>> byReason = cluster.awaited()
                .filter(node -> node.reason() == Reason.REPORTED_FAILURE || !explained.contains(node.id()))
                .collect(Collectors.groupingBy(NodeHealth::reason, TreeMap::new, Collectors.toList()));
        boolean isMemberAbsent =
                cluster.awaitedMembers().anyMatch(node -> node.reason().isAbsence());
        boolean lacksMajority = cluster.lacksMajority();
        List<Issue> issues = new ArrayList<>();
        Optional.ofNullable(cluster.state().leader().conflict())
                .filter(_ -> cluster.hasTwoLeaders())
                .map(this::ofConflict)
                .ifPresent(issues::add);
        Optional<Issue> wait = ofWaitForEpoch(byReason);
        if (wait.isPresent()) {
            issues.add(wait.get());
            byReason.keySet().removeAll(Set.of(Reason.NO_HEARTBEATS, Reason.NO_READY_MEMBER));
        }
        if (isMemberAbsent && cluster.health() == Health.DOWN) {
            // The cluster is down and a member is absent. That usually explains why the other nodes cannot start, join
            // or serve, so their issues are omitted. If a majority of the members is still running, however, the
            // absence does not explain why one of them cannot serve, so that issue is kept.
            byReason.keySet()
                    .removeIf(reason -> !reason.isAbsence() && (lacksMajority || reason != Reason.CANNOT_SERVE));
        }
        byReason.remove(Reason.WAITING_FOR_THE_BOOTSTRAP);
        byReason.forEach((reason, nodes) -> {
            if (reason.isFault() || earliest(nodes).plus(SLOW_JOIN).isBefore(now)) {
                issues.add(of(reason, nodes));
            }
        });
        boolean isElectionOverdue = cluster.state()
                .leader()
                .since()
                .plus(ClusterHealth.ELECTION_TIME)
                .isBefore(now);
        boolean isUnexplained = cluster.awaitedMembers().findAny().isEmpty() || (isElectionOverdue && !lacksMajority);
        if (cluster.isLeaderMissing() && isUnexplained && !cluster.hasSilentMember()) {
            issues.add(ofMissingLeader());
        }
        issues.addAll(ofFlapping(cluster.flapping()));
        DuplicateAddresses.find(cluster.state()).ifPresent(issues::add);
        // While the cluster runs, nobody waits for a grant, so one issue about a refused node is enough.
        boolean isRunning = cluster.state().activeMembers().findAny().isPresent();
        cluster.state()
                .bootstrap()
                .restored()
                .filter(restored -> restored.preventsGrant() && wait.isEmpty())
                .filter(restored -> !restored.refused().isEmpty() || cluster.hasUnlistedWaitingNode())
                .filter(restored -> !(isRunning && explained.containsAll(restored.refusedIds())))
                .ifPresent(restored -> issues.add(ofRestore(restored)));
        return issues;
    }

    /** The refusals themselves disappear once the nodes stop, but they keep preventing a grant (B11). */
    private Issue ofRestore(Restored restored) {
        boolean hasRefused = !restored.refused().isEmpty();
        return new Issue(
                Severity.WARNING,
                hasRefused ? "awaiting_readmission" : Reason.NO_READY_MEMBER.code(),
                hasRefused
                        ? "the restored gateway has refused " + Issue.naming(restored.refusedIds())
                                + ", which the backup lacks"
                        : "a new node is waiting for " + restored.waitingFor(),
                restored.at(),
                "no new cluster can start, because " + (hasRefused ? "a refused" : "an unknown")
                        + " node may be running one" + restored.describeEnd(now),
                adviceOn(new EpochWait.Restore(restored)).nextStep(),
                "if no cluster is running, run 'rollcall cluster reset " + namespace + " --force --reason TEXT'",
                List.of(),
                "");
    }

    /** Returns the issue of nodes that are not ready for the same reason, with commands that name only these nodes. */
    public Issue ofNodes(List<NodeHealth> nodes) {
        return of(nodes.getFirst().reason(), nodes);
    }

    /** Returns one issue for the restart loops among the given nodes, and one for the others. */
    public List<Issue> ofFlapping(List<FlappingNode> nodes) {
        return nodes.stream()
                .filter(node -> !isRejoining(node.id()))
                .collect(Collectors.partitioningBy(FlappingNode::isRestartLoop))
                .values()
                .stream()
                .filter(group -> !group.isEmpty())
                .map(this::ofFlappingGroup)
                .toList();
    }

    /** A node that is joining after a crash has an issue of its own. */
    private boolean isRejoining(int id) {
        return cluster.node(id)
                .filter(node ->
                        node.state() == NodeState.JOINING && node.reason().isFault())
                .isPresent();
    }

    private Issue of(Reason reason, List<NodeHealth> nodes) {
        List<Integer> ids = nodes.stream().map(NodeHealth::id).toList();
        String subject = Issue.naming(ids);
        NodeAdvice advice = adviceFor(ids);
        String inRun = advice.run().map(" in run "::concat).orElse("");
        String summary = switch (reason) {
            case REPORTED_FAILURE -> subject + " reported a failure" + inRun;
            case NO_HEARTBEATS -> subject + " stopped sending heartbeats" + inRun;
            case CLUSTER_RESET -> "a reset has stopped " + subject;
            case STOPPED -> subject + " went offline";
            case CANNOT_START -> subject + " cannot start the server";
            case CANNOT_SERVE -> subject + " cannot serve";
            case NO_READY_MEMBER -> subject + " cannot find a ready member to join";
            default ->
                subject
                        + (ids.size() == 1 ? " is" : " are")
                        + (reason == Reason.REJOINING ? " rejoining" : " still joining");
        };
        // One crash often makes the other nodes fail too, so the first failure is the most likely to name the cause.
        List<NodeHealth> cited = reason == Reason.REPORTED_FAILURE
                ? nodes.stream().sorted(Comparator.comparing(NodeHealth::since)).toList()
                : nodes;
        return new Issue(
                severity(),
                reason.code(),
                summary + (cluster.hasLostQuorum() ? ", and the cluster has lost its quorum" : ""),
                reason == Reason.NO_HEARTBEATS ? startOfSilence(nodes) : earliest(nodes),
                consequence(reason, ids.size()),
                advice.remedy(reason)
                        + (reason == Reason.REPORTED_FAILURE ? warningAboutRestart() : "")
                        + (cluster.hasLostQuorum() ? advice.orderOfRepair() : "")
                        + Issue.listing(ids),
                (mayPredateRecovery(reason) ? advice.forOutdatedMember() + "; " : "") + lastResort(reason, advice),
                cited.stream().map(NodeHealth::id).toList(),
                cited.getFirst().message());
    }

    /** A node's fault can include earlier failures, but the issue speaks of its present silence. */
    private Instant startOfSilence(List<NodeHealth> nodes) {
        return nodes.stream()
                .map(node -> cluster.state()
                        .node(NodeId.of(node.id()))
                        .map(listed -> Comparators.max(
                                node.since(), Comparators.min(renewedAt.apply(listed), listed.statusSince())))
                        .orElse(node.since()))
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    private NodeAdvice adviceFor(List<Integer> ids) {
        return new NodeAdvice(namespace, cluster.kind(), ids, cluster.machine(ids.getFirst()), commonRun(ids));
    }

    /** Returns the named run to which all of the nodes belong. It may have ended before the current one began. */
    private Optional<String> commonRun(List<Integer> ids) {
        List<Optional<String>> runs = ids.stream()
                .map(id -> cluster.state()
                        .node(NodeId.of(id))
                        .map(node -> node.details().run()))
                .distinct()
                .limit(2)
                .toList();
        return runs.size() == 1 ? runs.getFirst() : Optional.empty();
    }

    /**
     * Returns the severity of an issue that concerns the cluster's nodes: a problem if the cluster is down, and
     * otherwise a warning.
     */
    public Severity severity() {
        return cluster.health() == Health.DOWN ? Severity.PROBLEM : Severity.WARNING;
    }

    private String consequence(Reason reason, int nodes) {
        String effect = cluster.health() == Health.DOWN
                ? "the cluster cannot serve its clients"
                : "the cluster has fewer nodes than it should";
        if (reason == Reason.CANNOT_SERVE
                && cluster.health() == Health.DOWN
                && cluster.kind().needsQuorum()) {
            return effect + "; if the members cannot reach each other, it has lost its quorum";
        } else if (reason != Reason.NO_HEARTBEATS) {
            return effect;
        }
        return effect + ", unless the silent nodes have only lost the gateway"
                + (MassFailure.meetsThreshold(nodes, cluster.expected())
                        ? "; so many are silent that only 1% of the nodes expire at a time"
                        : "");
    }

    /**
     * Returns whether the nodes may have to rejoin. A recovery starts a new epoch, and records the old cluster's
     * members as stopped, so they look the same as members that stopped later. To rejoin, they need a ready member to
     * copy from.
     */
    private boolean mayPredateRecovery(Reason reason) {
        return reason == Reason.STOPPED
                && cluster.kind().isSupervised()
                && cluster.state().bootstrap().epoch() > 1
                && cluster.state().activeMembers().findAny().isPresent();
    }

    private String lastResort(Reason reason, NodeAdvice advice) {
        boolean hasDisks = cluster.state().bootstrap().hasDisks();
        if (hasDisks && cluster.health() == Health.DOWN) {
            return EpochWait.in(cluster.state(), policy)
                    .filter(EpochWait.Retired.class::isInstance)
                    .map(wait -> adviceOn(wait).lastResort())
                    .orElseGet(advice::forOutage);
        } else if (reason == Reason.CLUSTER_RESET) {
            return advice.forReset();
        } else if (!reason.isAbsence()) {
            return "";
        }
        Set<Integer> affected = Set.copyOf(advice.nodes());
        return hasDisks && cluster.awaitedMembers().anyMatch(node -> affected.contains(node.id()))
                ? advice.forMissingMember()
                : advice.forMissingNode();
    }

    /**
     * Returns one issue for joining nodes that have no cluster to join, because the bootstrap node or all members are
     * suspected or gone (B4). Returns empty if there are no such nodes, or if the cluster has disks.
     */
    private Optional<Issue> ofWaitForEpoch(Map<Reason, List<NodeHealth>> byReason) {
        NamespaceState state = cluster.state();
        boolean isCreatorSilent = state.joiningBootstrapNode()
                .filter(node -> node.status() == NodeStatus.SUSPECTED)
                .isPresent();
        // Nodes of one run (one repetition of an experiment) normally wait until the previous run has ended. Report
        // these nodes only if they are still waiting after the previous run has lost its last member.
        List<NodeHealth> waiting = byReason.get(Reason.NO_READY_MEMBER);
        if (waiting == null && (isCreatorSilent || state.bootstrap().confirmed())) {
            waiting = byReason.get(Reason.WAITING_FOR_THE_BOOTSTRAP);
        }
        if (waiting == null) {
            waiting = state.isClusterGone() ? cluster.waitingForAnotherRun() : List.of();
        }
        return waiting.isEmpty() || state.bootstrap().hasDisks() ? Optional.empty() : ofWaiting(waiting);
    }

    private Optional<Issue> ofWaiting(List<NodeHealth> waiting) {
        NodeHealth first = Collections.min(waiting, Comparator.comparing(NodeHealth::since));
        Node longestWaiting = cluster.state().node(NodeId.of(first.id())).orElseThrow();
        return EpochWait.in(cluster.state(), policy)
                .map(this::adviceOn)
                .map(advice -> new Issue(
                        severity(),
                        Reason.NO_READY_MEMBER.code(),
                        "joining nodes are waiting for " + advice.waitingFor(),
                        first.since(),
                        advice.outlook(longestWaiting, renewedAt),
                        advice.nextStep(),
                        advice.lastResort(),
                        waiting.stream().map(NodeHealth::id).toList(),
                        ""));
    }

    private EpochWaitAdvice adviceOn(EpochWait wait) {
        return new EpochWaitAdvice(wait, namespace, cluster.state().bootstrap(), now);
    }

    /**
     * Returns a warning that a failed node would wait indefinitely if it were restarted, or an empty string if it would
     * not. The caller appends the warning to its advice to restart the node.
     *
     * <p>The warning applies to a cluster without disks whose last member has left. Under the bootstrap policy
     * {@code once}, that cluster is not bootstrapped again, so a restarted node has nothing to join (B4).
     */
    private String warningAboutRestart() {
        boolean wouldWait = !cluster.state().bootstrap().hasDisks()
                && EpochWait.in(cluster.state(), policy)
                        .filter(EpochWait.Retired.class::isInstance)
                        .isPresent();
        return wouldWait
                ? "; no member is left, so a restarted node will wait for one; "
                        + EpochWaitAdvice.allowNewCluster(namespace)
                : "";
    }

    private Issue ofConflict(LeaderConflict conflict) {
        LeaderRegister leader = cluster.state().leader();
        if (conflict.term() == 0) {
            return new Issue(
                    Severity.PROBLEM,
                    "leader_conflict",
                    "nodes " + leader.incumbent() + " and " + conflict.claimant()
                            + " both keep reporting themselves as the leader",
                    conflict.since(),
                    "the cluster has probably split; the gateway lists node " + leader.incumbent() + " as the leader",
                    "check the network between these nodes; the conflict clears when one node stops reporting itself",
                    "if the two sides do not merge, restart one of them, which loses what only that side holds in memory",
                    List.of(),
                    "");
        }
        return new Issue(
                Severity.PROBLEM,
                "leader_conflict",
                "node " + conflict.claimant() + " was reported as a second leader of term " + conflict.term(),
                conflict.since(),
                "the gateway refused the report and keeps node " + leader.elected() + " as the leader of this term",
                "compare the logs of both nodes; two clusters may have formed, or a node may have lost its Raft state and voted twice;"
                        + " once that is corrected, the conflict ends with the next term, or when you run "
                        + clearLeader());
    }

    private Issue ofFlappingGroup(List<FlappingNode> nodes) {
        List<Integer> ids = nodes.stream().map(FlappingNode::id).toList();
        boolean isLoop = nodes.getFirst().isRestartLoop();
        String problem = isLoop
                ? (ids.size() == 1 ? " is" : " are") + " in a restart loop"
                : (ids.size() == 1 ? " keeps" : " keep") + " failing and recovering";
        return new Issue(
                severity(),
                isLoop ? "restart_loop" : "flapping",
                Issue.naming(ids) + problem,
                Collections.min(nodes.stream().map(FlappingNode::since).toList()),
                "the cluster repeatedly has fewer nodes than it should",
                (isLoop ? adviceFor(ids).forRestartLoop() : adviceFor(ids).forFlapping()) + Issue.listing(ids),
                "",
                ids,
                nodes.getFirst().failure());
    }

    private Issue ofMissingLeader() {
        LeaderRegister leader = cluster.state().leader();
        return new Issue(
                severity(),
                "no_leader",
                "the cluster has had no leader since term " + leader.term(),
                leader.since(),
                cluster.health() == Health.DOWN && cluster.kind().needsQuorum()
                        ? "no leader has a quorum, so the cluster cannot serve its clients"
                        : "clients that look up the leader get an empty result",
                "if no leader is elected within a few seconds, check on the members' machines that they can reach each other,"
                        + " with 'rollcall doctor --credentials DIR'; if the term is wrong, run " + clearLeader());
    }

    private String clearLeader() {
        return "'rollcall cluster clear-leader " + namespace + " --reason TEXT'";
    }

    private static Instant earliest(List<NodeHealth> nodes) {
        return nodes.stream()
                .map(NodeHealth::since)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }
}
