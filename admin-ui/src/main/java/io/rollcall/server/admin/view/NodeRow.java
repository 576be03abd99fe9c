package io.rollcall.server.admin.view;

import io.rollcall.protocol.NodeState;
import io.rollcall.server.base.identity.IdentityName;
import io.rollcall.server.registry.health.NodeHealth;
import io.rollcall.server.tenant.identity.EnrolledIdentity;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * An entry in a namespace's node list. It describes a node that is registered, is enrolled, or is missing from its
 * cluster. It can also describe an enrolled operator or reader.
 *
 * @param health the node's health, if the node is in the registry or is an absent member that its cluster still expects
 * @param certificateExpiry the expiry time of the node's certificate. It is present only if the certificate is from an
 *     external CA and the node is connected to this gateway.
 */
public record NodeRow(
        IdentityName identity,
        Optional<NodeHealth> health,
        Optional<NodeView> registration,
        Optional<IdentityRow> enrollment,
        Optional<Instant> certificateExpiry) {

    /**
     * Returns the name of the machine that enrolled this identity. For a Kubernetes pod, this is the pod's name. Any
     * other machine reports its own name, which the gateway does not verify.
     */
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

    public Optional<String> metadata(String key) {
        return registration.map(node -> node.details().metadata().get(key));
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

    /**
     * Returns an opaque version string, by which a caller can detect that this identity has been revoked or has
     * enrolled with another key.
     */
    public String keyVersion() {
        return enrollment.map(it -> it.identity().key() + isRevoked()).orElse("");
    }
}
