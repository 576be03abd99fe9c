package io.rollcall.server.admin.view;

import io.rollcall.protocol.NodeState;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * An entry of a namespace's node list: a node that is registered, missing or enrolled, or an enrolled operator or
 * reader.
 *
 * @param health present if the node is in the registry, or is an absent member that its cluster still expects
 * @param certificateExpiry when the certificate of a node with an external CA expires, or empty unless that node is
 *     connected to this gateway
 */
public record NodeRow(
        IdentityName identity,
        Optional<NodeHealth> health,
        Optional<NodeView> registration,
        Optional<IdentityRow> enrollment,
        Optional<Instant> certificateExpiry) {

    /** Returns the name of the pod, or the unverified name that the machine reported when it enrolled. */
    public Optional<String> name() {
        return enrollment.map(it -> it.identity().machineName());
    }

    /** Returns a text such as {@code node/3 (gpu-17)}. */
    public String label() {
        return identity + name().map(name -> " (" + name + ")").orElse("");
    }

    /**
     * Returns the text for the state column. For a node, that is its state. Operators and readers never register and
     * have no state, so the text is "operator" or "reader".
     */
    public String state() {
        return identity.nodeId().isPresent()
                ? health.map(NodeHealth::state).orElse(NodeState.OFFLINE).label()
                : identity.kind().label();
    }

    /** Returns why an expected node is not ready. */
    public Optional<NodeHealth> notReady() {
        return health.filter(node -> node.state() != NodeState.READY);
    }

    public boolean holdsLease() {
        return registration.filter(node -> node.entry().isLive()).isPresent();
    }

    public boolean isRevoked() {
        return hasEnrollment(it -> it.state() == EnrolledIdentity.State.REVOKED);
    }

    public boolean hasEnrollment(Predicate<IdentityRow> condition) {
        return enrollment.filter(condition).isPresent();
    }

    /** Returns a text that changes when the identity is revoked or gets another key. */
    public String keyVersion() {
        return enrollment.map(it -> it.identity().key() + isRevoked()).orElse("");
    }
}
