package io.rollcall.server.console;

import io.rollcall.adminui.ConsoleBackend.LeaderClaim;
import io.rollcall.adminui.ConsoleBackend.NodeState;
import io.rollcall.adminui.ConsoleBackend.NodeView;
import io.rollcall.server.liveness.Leases;
import io.rollcall.server.namespace.NamespaceName;
import io.rollcall.server.registry.LeaderClaims;
import io.rollcall.server.registry.NamespaceState;
import io.rollcall.server.registry.Node;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;

/** Converts the registry's nodes to the view objects that the console displays. */
public record NodeViews(Leases leases, LeaderClaims claims, Clock clock) {

    NodeView of(NamespaceName namespace, NamespaceState state, Node node) {
        Instant now = clock.instant();
        Instant lastSeen = leases.lastSeen(namespace, node, now);
        return new NodeView(
                node.id().value(),
                node.details().host(),
                node.details().port(),
                NodeState.valueOf(node.status().name()),
                node.session().equals(state.leader().leader()),
                node.session().equals(state.bootstrap().bootstrapNode()),
                node.details().capabilities(),
                node.details().metadata(),
                node.joinedAt(),
                lastSeen,
                Duration.between(lastSeen, now),
                node.revision(),
                claims.of(namespace, node.session()).map(claim -> view(claim, state)));
    }

    private static LeaderClaim view(LeaderClaims.Claim claim, NamespaceState state) {
        return new LeaderClaim(
                claim.leader().value(), claim.term(), claim.at(), claim.agreesWith(state.leader()), claim.refusal());
    }
}
