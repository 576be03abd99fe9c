package io.rollcall.server.registry;

import java.util.Optional;

/**
 * Describes the machine that has enrolled under a node ID. The values come from the records that the gateway keeps
 * about enrollments, and are not stored in the registry. They are used only to compute the cluster's health and to
 * choose the advice that operators are shown.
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
     * <p>{@code namespace} is the pod's Kubernetes namespace, not a Rollcall namespace. It is taken from the Kubernetes
     * rule, the setting that allows pods to enroll in the node's Rollcall namespace. It is an empty string if that rule
     * has been removed.
     */
    public record Pod(String namespace, String name) {}
}
