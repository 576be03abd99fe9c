package io.rollcall.server.admin.backend;

import io.rollcall.admin.NodeTypes.ClaimView;
import io.rollcall.server.access.auth.Connections;
import io.rollcall.server.access.expiry.LikelyCause;
import io.rollcall.server.access.expiry.NodeCredentialMonitor;
import io.rollcall.server.admin.view.NodeReport;
import io.rollcall.server.admin.view.NodeView;
import io.rollcall.server.base.config.LeaseSettings;
import io.rollcall.server.base.identity.Caller.NodeCaller;
import io.rollcall.server.base.identity.NamespaceName;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.base.identity.Session;
import io.rollcall.server.registry.BootstrapPolicy;
import io.rollcall.server.registry.LeaderClaims;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.NodeStatus;
import io.rollcall.server.registry.liveness.Leases;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;

/** Describes a node for the console: its record in the registry, its heartbeats and its connections. Thread-safe. */
public record NodeViews(
        Leases leases,
        LeaseSettings settings,
        LeaderClaims claims,
        Connections connections,
        NodeCredentialMonitor credentials,
        Function<NamespaceName, BootstrapPolicy> policies,
        Clock clock) {

    public NodeView of(NamespaceName namespace, NamespaceState state, Node node) {
        Instant now = clock.instant();
        Instant lastSeen = leases.lastSeen(namespace, node, now);
        Session bootstrapNode = state.bootstrap().bootstrapNode();
        return new NodeView(
                node,
                node.session().equals(state.leader().leader()),
                bootstrapNode != null && bootstrapNode.node().equals(node.id()),
                lastSeen,
                Duration.between(lastSeen, now),
                claims.of(namespace, node.session()).map(claim -> view(claim, state)),
                likelyCause(namespace, node),
                node.isLive() && state.isReady(node));
    }

    private Optional<LikelyCause> likelyCause(NamespaceName namespace, Node node) {
        return node.status() == NodeStatus.ACTIVE ? Optional.empty() : credentials.likelyCause(namespace, node.id());
    }

    public NodeReport report(NamespaceName namespace, NamespaceState state, Node node) {
        return new NodeReport(
                of(namespace, state, node),
                state.revision(),
                node.timing().heartbeatInterval(),
                node.timing().nodeTimeout(),
                connections.of(new NodeCaller(namespace, node.id())));
    }

    /** Returns the latest expiry among the certificates with which the node is connected to this gateway. */
    public Optional<Instant> certificateExpiry(NamespaceName namespace, NodeId node) {
        return connections.credentialsOf(new NodeCaller(namespace, node)).stream()
                .map(use -> use.certificate().end())
                .max(Comparator.naturalOrder());
    }

    private static ClaimView view(LeaderClaims.Claim claim, NamespaceState state) {
        return new ClaimView(
                claim.leader().value(),
                claim.term(),
                claim.at(),
                claim.agreesWith(state.leader()),
                claim.refusal(),
                claim.isSupersededIn(state));
    }
}
