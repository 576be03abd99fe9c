package io.rollcall.server.admin.view;

import io.rollcall.server.tenant.state.EnrolledIdentity;
import io.rollcall.server.tenant.state.IdentityName;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * An entry of a namespace's node list: a node that is registered, enrolled or both, or an enrolled operator or reader.
 *
 * @param certificateExpiry when the certificate of a node with an external CA expires, or empty unless that node is
 *     connected to this gateway
 */
public record NodeRow(
        IdentityName identity,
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

    /** Returns a node's liveness. Operators and readers never register, so their status is their kind. */
    public String status() {
        return registration
                .map(node -> node.state().wireName())
                .orElse(
                        identity.nodeId().isPresent()
                                ? "offline"
                                : identity.kind().label());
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
