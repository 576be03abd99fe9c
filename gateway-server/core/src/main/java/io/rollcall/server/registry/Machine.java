package io.rollcall.server.registry;

import java.util.Optional;

/**
 * Describes the machine that is enrolled under a node ID. The values come from the enrollment's records, and are not
 * stored in the registry. Only the cluster's health and the advice to operators depend on them.
 *
 * @param isEnrolled whether the gateway issues the machine's credentials
 * @param isEphemeral whether the machine enrolled as an ephemeral node, which is expected to disappear (E6)
 */
public record Machine(boolean isEnrolled, boolean isEphemeral, Optional<Pod> pod) {
    /** A machine with credentials from an external CA. */
    public static final Machine UNKNOWN = new Machine(false, false, Optional.empty());

    /** @param namespace the Kubernetes namespace, or an empty string if the rule that admitted the pod is gone */
    public record Pod(String namespace, String name) {}
}
