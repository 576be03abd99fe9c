package io.rollcall.server.tenant.enroll;

import io.rollcall.server.base.identity.Incarnation;
import io.rollcall.server.base.identity.NodeId;
import io.rollcall.server.registry.NamespaceRegistry;
import io.rollcall.server.registry.Node;
import io.rollcall.server.registry.RemoveNode;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import io.rollcall.server.tenant.identity.EnrollmentState;
import java.io.IOException;
import java.time.Clock;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deregisters the revoked nodes that are still listed (E4). A revocation stores the identity first, and deregisters the
 * node afterward, so a crash or a change of the namespace's owner can leave the second step undone.
 */
record RevokedNodes(EnrollmentState state, IdentityCollector collector, Clock clock) {
    private static final Logger log = LoggerFactory.getLogger(RevokedNodes.class);

    /** Handles the namespaces that this gateway owns. Reads the store only for a node that is still listed. */
    void sweep() {
        for (EnrolledIdentity identity : state.identities().revoked()) {
            boolean isCurrent = state.namespaces()
                    .find(identity.namespace().name())
                    .filter(namespace -> namespace.ref().equals(identity.namespace()))
                    .isPresent();
            if (isCurrent) {
                collector
                        .registryOf(identity.namespace())
                        .filter(NamespaceRegistry::isOwner)
                        .ifPresent(nodes ->
                                identity.name().nodeId().ifPresent(id -> remove(nodes, NodeId.of(id), identity)));
            }
        }
    }

    private void remove(NamespaceRegistry nodes, NodeId id, EnrolledIdentity identity) {
        // Find the session before confirming the revocation. If a new machine gets the ID in between, the removal then
        // cannot end that machine's session.
        Optional<Node> listed = nodes.state().node(id);
        try {
            if (nodes.state().shows(id)
                    && state.identities()
                            .findLatest(identity.namespace(), identity.name())
                            .filter(identity::equals)
                            .isPresent()) {
                long incarnation = listed.map(node -> node.session().incarnation())
                        .filter(session -> !session.implicit())
                        .map(Incarnation::number)
                        .orElse(0L);
                nodes.submit(new RemoveNode(id, incarnation, RemoveNode.Kind.REVOCATION, "", clock.instant()));
            }
        } catch (IOException e) {
            log.atInfo()
                    .addKeyValue("namespace", nodes.name())
                    .log("The revoked node {} stays listed until the next sweep: {}", id.value(), e.getMessage());
        }
    }
}
