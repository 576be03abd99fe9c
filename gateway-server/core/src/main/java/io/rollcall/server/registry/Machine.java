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

    /**
     * The Kubernetes pod in which a node runs.
     *
     * <p>The {@code namespace} is the pod's Kubernetes namespace. It comes from the Rollcall namespace's Kubernetes
     * rule, and is an empty string if that rule has been removed.
     */
    public record Pod(String namespace, String name) {}
}
