package io.rollcall.server.admin.backend;

import com.google.common.base.Suppliers;
import io.rollcall.server.admin.view.NodeReadiness;
import io.rollcall.server.admin.view.NodeReadiness.Reason;
import io.rollcall.server.admin.view.NodeReadiness.Wait;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeRole;
import io.rollcall.server.registry.NodeStatus;
import java.util.Optional;
import java.util.function.Supplier;

/** Explains what the nodes in one snapshot of a namespace wait for (B3, B4, B5). Thread-safe. */
final class ReadinessRules {
    static final String NO_READY_MEMBER_REMEDY =
            "start the members that have the cluster's data; if that data is lost, click 'Reset bootstrap' on the"
                    + " namespace's page; if the cluster keeps its state only in memory, set its bootstrap policy to when-empty";

    private static final Wait CREATING_CLUSTER = new Wait(
            Reason.CREATING_CLUSTER,
            "creating the cluster",
            "the other nodes wait until this node reports ready; if its session ends first, another node creates the cluster");
    private static final Wait JOINING = new Wait(
            Reason.JOINING,
            "joining",
            "the node has not reported ready yet; if that takes long, check its log, and that it can reach the members");
    private static final Wait MEMBERS_SUSPECTED = new Wait(
            Reason.MEMBERS_SUSPECTED,
            "waiting for suspected members",
            "all ready members have missed heartbeats; the node waits until a member recovers or all their leases expire");

    private final NamespaceState state;
    private final BootstrapPolicy policy;

    /** Computed once, because it scans the nodes. */
    private final Supplier<Wait> waitForMembers;

    ReadinessRules(NamespaceState state, BootstrapPolicy policy) {
        this.state = state;
        this.policy = policy;
        this.waitForMembers = Suppliers.memoize(this::waitForMembers);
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
        return Optional.of(state.bootstrap().confirmed() ? waitForMembers.get() : waitForBootstrap(node));
    }

    private Wait waitForBootstrap(Node node) {
        Optional<Node> holder = state.joiningBootstrapNode();
        if (holder.filter(node::equals).isPresent()) {
            return CREATING_CLUSTER;
        }
        return new Wait(
                Reason.BOOTSTRAP_PENDING,
                holder.map(other -> "waiting for bootstrap node " + other.id()).orElse("waiting for the bootstrap"),
                "the node joins when the bootstrap node has created the cluster; if that takes long, check the log of the bootstrap node");
    }

    private Wait waitForMembers() {
        if (state.isClusterGone()) {
            return new Wait(
                    Reason.NO_READY_MEMBER,
                    "no ready member left",
                    policy == BootstrapPolicy.ONCE
                            ? NO_READY_MEMBER_REMEDY
                            : "the gateway will open the next epoch, in which a waiting node creates a new cluster");
        }
        boolean hasActiveMember = state.liveNodes()
                .anyMatch(node ->
                        node.role() == NodeRole.MEMBER && node.status() == NodeStatus.ACTIVE && state.isReady(node));
        return hasActiveMember ? JOINING : MEMBERS_SUSPECTED;
    }
}
