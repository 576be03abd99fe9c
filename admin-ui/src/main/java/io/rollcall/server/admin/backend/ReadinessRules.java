package io.rollcall.server.admin.backend;

import com.google.common.base.Suppliers;
import io.rollcall.process.SupervisorStatus;
import io.rollcall.server.admin.view.Issue;
import io.rollcall.server.admin.view.NodeReadiness;
import io.rollcall.server.admin.view.NodeReadiness.Reason;
import io.rollcall.server.admin.view.NodeReadiness.Wait;
import io.rollcall.server.admin.view.Severity;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.EpochWait;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Explains what the nodes in one snapshot of a namespace wait for (B3, B4, B5). Thread-safe. */
final class ReadinessRules {

    private static final Wait CREATING_CLUSTER = new Wait(
            Reason.CREATING_CLUSTER,
            "creating the cluster",
            "the other nodes wait until this node reports ready; if its session ends first, another node creates the cluster");
    private static final Wait JOINING = new Wait(
            Reason.JOINING,
            "joining",
            "the node has not reported ready yet; if that takes long, check its log, and that it can reach the members");

    private final NamespaceName namespace;
    private final NamespaceState state;
    private final BootstrapPolicy policy;

    private final Function<Node, Instant> lastSeen;
    private final Instant now;

    /** Computed once, because it scans the nodes. */
    private final Supplier<Wait> waitForCluster = Suppliers.memoize(this::waitForCluster);

    /** @param lastSeen returns the time of a node's last heartbeat */
    ReadinessRules(
            NamespaceName namespace,
            NamespaceState state,
            BootstrapPolicy policy,
            Function<Node, Instant> lastSeen,
            Instant now) {
        this.namespace = namespace;
        this.state = state;
        this.policy = policy;
        this.lastSeen = lastSeen;
        this.now = now;
    }

    NodeReadiness of(Node node) {
        boolean isReady = node.isLive() && state.isReady(node);
        Optional<Wait> waiting = node.isLive() ? waitOf(node) : Optional.empty();
        return isReady && node.role() == NodeRole.MEMBER
                ? NodeReadiness.READY_MEMBER
                : new NodeReadiness(
                        isReady, node.role().isJoining(), node.role().isLeaderEligible(), waiting);
    }

    private Optional<Wait> waitOf(Node node) {
        Optional<String> stopped = stoppedFor(node);
        if (stopped.isPresent()) {
            return Optional.of(new Wait(Reason.SERVER_STOPPED, "server stopped", "the node is " + stopped.get()));
        }
        if (node.role().isUnready() && node.epoch() == state.bootstrap().epoch()) {
            return Optional.of(
                    new Wait(Reason.UNREADY, "unready", "the node has taken back its ready report; check its log"));
        }
        if (!node.role().isLeaderEligible()) {
            return node.role().isJoining() ? Optional.of(JOINING) : Optional.empty();
        }
        if (node.epoch() != state.bootstrap().epoch()) {
            return Optional.of(new Wait(
                    Reason.EARLIER_EPOCH,
                    "registered in an earlier epoch",
                    "the node must register again in epoch " + state.bootstrap().epoch()
                            + "; a member of the old cluster is refused, and must leave that cluster first"));
        }
        if (state.isReady(node)) {
            return Optional.empty();
        }
        return Optional.of(isCreatingCluster(node) ? CREATING_CLUSTER : waitForCluster.get());
    }

    /** Returns why {@code rollcall run} keeps the node's server stopped, in the node's own words. */
    private static Optional<String> stoppedFor(Node node) {
        boolean isWaiting = node.status() == NodeStatus.ACTIVE
                && (node.role().isJoining() || node.role().isUnready());
        return isWaiting ? SupervisorStatus.of(node.details().metadata()).describeWait() : Optional.empty();
    }

    /** Comes first, because the usual advice to reset the namespace is wrong during a recovery. */
    private Optional<Issue> stoppedServer() {
        return state.liveNodes()
                .filter(node -> stoppedFor(node).isPresent())
                .findFirst()
                .map(
                        node -> new Issue(
                                isStalled() ? Severity.PROBLEM : Severity.WARNING,
                                "node " + node.id() + " cannot start its server",
                                node.joinedAt(),
                                "it is " + stoppedFor(node).orElseThrow(),
                                "start 'rollcall run' on all members; do not reset the namespace, which would end their cluster"));
    }

    private boolean isCreatingCluster(Node node) {
        return state.joiningBootstrapNode().filter(node::equals).isPresent();
    }

    /** Returns an issue if nodes wait for members or a bootstrap node that are suspected or gone. */
    Optional<Issue> stalledJoin() {
        return stoppedServer().or(this::waitingForEpoch);
    }

    private Optional<Issue> waitingForEpoch() {
        return longestWaiting().filter(node -> isStalled()).flatMap(node -> EpochWait.in(state, policy)
                .map(wait -> new Issue(
                        wait.kind() == EpochWait.Kind.RESET ? Severity.PROBLEM : Severity.WARNING,
                        "joining nodes are waiting for " + wait.waitingFor(),
                        node.joinedAt(),
                        outlook(wait),
                        wait.remedy(namespace, state.bootstrap()))));
    }

    private Optional<Node> longestWaiting() {
        return state.liveNodes()
                .filter(node -> node.role() == NodeRole.JOINING
                        && node.epoch() == state.bootstrap().epoch()
                        && !isCreatingCluster(node))
                .min(Comparator.comparing(Node::joinedAt));
    }

    private boolean isStalled() {
        return state.bootstrap().confirmed()
                ? state.activeMembers().findAny().isEmpty()
                : state.joiningBootstrapNode()
                        .filter(node -> node.status() == NodeStatus.SUSPECTED)
                        .isPresent();
    }

    private Wait waitForCluster() {
        if (state.bootstrap().confirmed() && !isStalled()) {
            return JOINING;
        }
        String advice = EpochWait.in(state, policy)
                .map(wait -> "the node is waiting for " + wait.waitingFor() + "; " + outlook(wait) + "; "
                        + wait.remedy(namespace, state.bootstrap()))
                .orElse("all members have left, so a waiting node can request the next epoch immediately");
        if (!state.bootstrap().confirmed()) {
            String subject = state.joiningBootstrapNode()
                    .map(node -> "bootstrap node " + node.id())
                    .orElse("the bootstrap");
            return new Wait(Reason.BOOTSTRAP_PENDING, "waiting for " + subject, advice);
        }
        return state.isClusterGone()
                ? new Wait(Reason.NO_READY_MEMBER, "no ready member left", advice)
                : new Wait(Reason.MEMBERS_SUSPECTED, "waiting for suspected or unready members", advice);
    }

    /** States when the wait ends without an operator. */
    private String outlook(EpochWait wait) {
        Node holder = wait.leaseHolder();
        if (holder != null) {
            return "without a heartbeat, that node's lease expires in " + secondsLeft(holder, lastSeen.apply(holder))
                    + " s";
        }
        if (wait.kind() == EpochWait.Kind.RESET) {
            return "the wait ends when a member that has the cluster's data returns";
        }
        // This is a lower bound, because only the node knows whether its connection has been interrupted.
        long left =
                longestWaiting().map(node -> secondsLeft(node, node.joinedAt())).orElse(0L);
        return "a new cluster starts " + (left > 0 ? "in " + left + " s at the earliest, and " : "")
                + "only if no expired member accepts a connection from a waiting node";
    }

    private long secondsLeft(Node node, Instant since) {
        Duration left = Duration.between(now, since.plus(node.timing().nodeTimeout()));
        return Math.max(0, Math.round(left.toMillis() / 1000.0));
    }
}
