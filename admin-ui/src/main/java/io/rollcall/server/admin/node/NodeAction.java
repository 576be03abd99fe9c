package io.rollcall.server.admin.node;

import io.javalin.http.NotFoundResponse;
import io.rollcall.server.admin.ConsoleAudit.UserAction;
import io.rollcall.server.admin.security.SecurityFacade;
import io.rollcall.server.admin.view.IdentityRow;
import io.rollcall.server.admin.view.NodeRow;
import io.rollcall.server.admin.viewer.Actor;
import io.rollcall.server.admin.viewer.AdminFacade;
import io.rollcall.server.admin.viewer.Role;
import io.rollcall.server.admin.web.Operation;
import io.rollcall.server.admin.web.Operation.Effect;
import io.rollcall.server.admin.web.Parameters;
import io.rollcall.server.base.error.Refusal;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.RemoveStoppedNode;
import io.rollcall.server.tenant.blocklist.MemberCertificate;
import io.rollcall.server.tenant.change.ChangeRefusedException;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An action on nodes, operators or readers that a user has selected in a namespace's node list. The pages and the API
 * perform it with {@link NodeActions}.
 */
public enum NodeAction {
    /** Ends the session, so that a member leaves its cluster. The node keeps its credentials. */
    EVICT,
    /** Locks out the holder of the credentials. */
    REVOKE,
    /**
     * Removes the node from the registry, and deletes its enrolled key, so that another node can use the id. The node
     * must not hold a lease.
     */
    REMOVE;

    /**
     * Returns the route of this action's confirmation page. The API offers the action at the same route, with the
     * prefix {@code /api/v1}.
     */
    public String route() {
        return "/namespaces/{name}/" + Parameters.enumValue(this) + "-nodes";
    }

    /**
     * Throws if the node's state does not allow this action: only a registered node can be evicted, only a node
     * without a lease can be removed, and a node with an external CA must be connected to be revoked. The change itself
     * repeats this check.
     */
    void requireApplicable(AdminFacade gateway, String namespace, NodeRow row) throws ChangeRefusedException {
        if (this == EVICT && row.registration().isEmpty()) {
            throw new NotFoundResponse(row.identity() + " is not registered in " + namespace + ".");
        }
        if (this == REMOVE && row.holdsLease()) {
            throw new ChangeRefusedException(Refusal.NODES_RUNNING.name(), RemoveStoppedNode.stillRunning(row.label()));
        }
        OptionalInt node = row.identity().nodeId();
        if (this == REVOKE && gateway.managed(namespace).isEmpty() && node.isPresent()) {
            requireCertificates(gateway, namespace, node.getAsInt());
        }
    }

    /**
     * Returns the operation that performs this action on one node. Its result is the ID of the join token that was
     * revoked together with the node, if any.
     */
    Operation<Optional<String>> on(String namespace, NodeRow row) {
        String node = auditedNode(row.identity());
        boolean changesCredentials =
                this == REVOKE || (this == REMOVE && row.enrollment().isPresent());
        return new Operation<>(
                new UserAction(Parameters.enumValue(this) + "-node", namespace, node, row.label() + " of " + namespace),
                changesCredentials ? Role.ADMINISTRATOR : Role.OPERATOR,
                namespace,
                switch (this) {
                    case EVICT -> eviction(namespace, row);
                    case REVOKE -> revocation(namespace, row);
                    case REMOVE -> removal(namespace, row);
                });
    }

    private static Effect<Optional<String>> eviction(String namespace, NodeRow row) {
        return (gateway, actor, _) -> {
            new NodeFacade(gateway)
                    .evictNode(actor, namespace, row.identity().nodeId().orElseThrow());
            return Optional.empty();
        };
    }

    /**
     * Removes the node from the registry, and then deletes its enrolled key. The two steps are not atomic, but a node
     * that registers between them is disconnected as soon as its key is deleted.
     */
    private static Effect<Optional<String>> removal(String namespace, NodeRow row) {
        return (gateway, actor, _) -> {
            OptionalInt node = row.identity().nodeId();
            if (node.isPresent()) {
                new NodeFacade(gateway).removeStoppedNode(actor, namespace, node.getAsInt());
            }
            if (row.enrollment().isPresent()) {
                new IdentityFacade(gateway).forget(actor, row.enrollment().get().identity());
            }
            return Optional.empty();
        };
    }

    /**
     * Revokes the node's credentials, and then deregisters the node. If an earlier attempt was interrupted between the
     * two steps, the node is revoked but still counts toward its cluster, and a repeated call only deregisters it.
     */
    private static Effect<Optional<String>> revocation(String namespace, NodeRow row) {
        return (gateway, actor, reason) -> {
            OptionalInt node = row.identity().nodeId();
            if (gateway.managed(namespace).isEmpty() && node.isPresent()) {
                blockCertificates(gateway, actor, namespace, node.getAsInt(), reason);
            } else if (!row.isRevoked()) {
                IdentityRow enrolled = row.enrollment()
                        .orElseThrow(
                                () -> new ChangeRefusedException(row.identity() + " is not enrolled in " + namespace));
                return new IdentityFacade(gateway).revoke(actor, enrolled.identity(), reason);
            }
            if (row.health().isPresent()) {
                deregister(gateway, actor, namespace, node.orElseThrow());
            }
            return Optional.empty();
        };
    }

    private static void deregister(AdminFacade gateway, Actor actor, String namespace, int node)
            throws ChangeRefusedException {
        try {
            new IdentityFacade(gateway).removeRevokedNode(actor, namespace, node);
        } catch (ChangeRefusedException e) {
            throw ChangeRefusedException.withMessage(
                    "refused",
                    "Node " + node + " is revoked, but may stay registered until its lease"
                            + " expires. Its deregistration failed: " + e.getMessage());
        }
    }

    private static void blockCertificates(AdminFacade gateway, Actor actor, String namespace, int node, String reason)
            throws IOException, ChangeRefusedException {
        Set<MemberCertificate> certificates = requireCertificates(gateway, namespace, node);
        new SecurityFacade(gateway).blocks().forEach(block -> certificates.remove(block.certificate()));
        for (MemberCertificate certificate : certificates) {
            new SecurityFacade(gateway).block(actor, certificate, reason);
        }
    }

    private static Set<MemberCertificate> requireCertificates(AdminFacade gateway, String namespace, int node)
            throws ChangeRefusedException {
        Set<MemberCertificate> certificates = new NodeFacade(gateway)
                .report(namespace, node).stream()
                        .flatMap(report -> report.connections().stream())
                        .map(open -> new MemberCertificate(
                                namespace + "/node/" + node, open.certificate().serial()))
                        .collect(Collectors.toCollection(HashSet::new));
        if (certificates.isEmpty()) {
            throw new ChangeRefusedException("node " + node + " is not connected to this gateway, so its"
                    + " certificate is unknown; revoke the certificate at its CA, or enter its serial number on the"
                    + " console's Security page");
        }
        return certificates;
    }

    /** Returns the node ID to put into an audit record, or an empty string if the identity is not a node. */
    public static String auditedNode(@Nullable IdentityName identity) {
        return identity != null && identity.nodeId().isPresent() ? identity.name() : "";
    }
}
